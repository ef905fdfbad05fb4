package dev.baton.simulation.check;

import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks session ordering across the reconnections of one client (rule G2): if a write with an unknown outcome takes
 * effect, then every later read of the same session must see it.
 */
public final class SessionOrderChecker {
    /** Identifies a request by its position among its client's requests, and by the client's session at the time. */
    public record Request(long index, long sessionId) {}

    private record Read(Request request, long zxid) {}

    private record UnknownWrite(Request request, long value) {}

    private final List<Read> reads = new ArrayList<>();
    private final List<UnknownWrite> writes = new ArrayList<>();
    private long count;

    SessionOrderChecker() {}

    /** Registers a request that the client is about to make. */
    public Request begin(long sessionId) {
        return new Request(++count, sessionId);
    }

    /** Records the zxid that a read has shown. The read is ignored unless its session is still {@code sessionId}. */
    public void read(Request request, long sessionId, long zxid) {
        if (sessionId != 0 && sessionId == request.sessionId()) {
            reads.add(new Read(request, zxid));
        }
    }

    /**
     * Records that the outcome of a write is unknown. The write is ignored unless its session is still
     * {@code sessionId}.
     */
    public void unknown(Request request, long sessionId, ClientChecker.Write write) {
        if (sessionId != 0 && sessionId == request.sessionId()) {
            writes.add(new UnknownWrite(request, write.value()));
        }
    }

    void finish(ZnodeHistory history) {
        for (UnknownWrite write : writes) {
            check(write.request(), history.whereAppeared(write.value()));
        }
    }

    private void check(Request write, @Nullable Long appliedAt) {
        for (Read read : reads) {
            boolean later = read.request().sessionId() == write.sessionId()
                    && read.request().index() > write.index();
            ViolationError.unless(
                    appliedAt == null || !later || read.zxid() >= appliedAt,
                    "G2",
                    "session %x read the state at zxid %x, but its earlier write took effect later, at zxid %x",
                    write.sessionId(),
                    read.zxid(),
                    appliedAt);
        }
    }
}
