package dev.baton.client.session;

import dev.baton.data.ErrorCode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Check;
import dev.baton.wire.op.Multi;
import java.util.List;

/**
 * A write that changes nothing: a transaction with a single check. Unlike a {@code sync}, no server can answer it
 * without a quorum. Its reply therefore proves that the leader is current, and that the client's server has applied
 * everything that was committed before.
 */
public final class QuorumCheck {
    /**
     * A transaction that only checks that {@code /zookeeper/config} exists. It goes through a quorum even if the check
     * fails, so neither a chroot nor permissions matter. That znode stays readable when the root is protected, which
     * keeps failures out of audit logs.
     */
    public static final Multi.Request REQUEST = new Multi.Request(List.of(new Check.Request("/zookeeper/config", -1)));

    private QuorumCheck() {}

    /**
     * Returns whether the leader still knew the session when it prepared a transaction. Apache ZooKeeper checks the
     * session for each operation, and reports an expired one among the results, under a header that says OK.
     *
     * @param results the body of the reply, which this method does not consume
     */
    static boolean foundSession(WireReader results) {
        WireReader first = results.duplicate();
        if (first.remaining() < Integer.BYTES + 1 + Integer.BYTES) {
            return false;
        }
        first.readInt(); // skip the opcode of the first result
        if (first.readBoolean()) {
            return false; // the leader checks the session per operation, so an empty transaction proves nothing
        }
        return switch (ErrorCode.of(first.readInt())) {
            case OK, NO_NODE, NO_AUTH, NODE_EXISTS, BAD_VERSION, NOT_EMPTY -> true;
            default -> false;
        };
    }
}
