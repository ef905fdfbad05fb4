package dev.baton.wire.op;

import dev.baton.data.WatchEventType;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;

/**
 * The body of a watch notification in the protocol.
 *
 * @param state the connection state; servers send only {@link #SYNC_CONNECTED}
 */
public record WatcherEvent(WatchEventType type, int state, String path) implements WireRecord {
    public static final int SYNC_CONNECTED = 3;

    /** Decodes a notification. */
    public static WatcherEvent read(WireReader in) {
        return new WatcherEvent(WatchEventType.of(in.readInt()), in.readInt(), in.readString());
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeInt(type.code());
        out.writeInt(state);
        out.writeString(path);
    }
}
