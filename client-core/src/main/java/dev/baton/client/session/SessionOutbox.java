package dev.baton.client.session;

import dev.baton.wire.io.WireWriter;
import java.util.ArrayList;
import java.util.List;

/** Collects the state machine's outputs. Each step appends to it, and the driver empties it. Not thread-safe. */
public final class SessionOutbox {
    private static final int CAPACITY_KEPT = 1 << 20;

    private final List<SessionOutput> outputs = new ArrayList<>();
    private final WireWriter frames = new WireWriter(4_096);

    /** Returns a live view of the outputs, in order. */
    public List<SessionOutput> outputs() {
        return outputs;
    }

    /** Returns the complete frames to send, including their length prefixes. */
    public WireWriter frames() {
        return frames;
    }

    /** Discards the outputs. */
    public void clearOutputs() {
        outputs.clear();
    }

    /** Discards the frames. */
    public void clearFrames() {
        frames.clear(CAPACITY_KEPT);
    }

    void add(SessionOutput output) {
        outputs.add(output);
    }
}
