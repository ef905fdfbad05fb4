package dev.baton.server.statemachine;

import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetAcl;
import dev.baton.wire.op.GetAllChildrenNumber;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.GetEphemerals;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpRequest;
import java.util.function.ToLongFunction;

/**
 * Estimates the cost of a queued read: the size of its reply in bytes, or the equivalent for other work. The znode may
 * change before the read runs, so the estimate is used only to decide whether later writes may be proposed, never to
 * reserve memory.
 */
final class ReplySizeEstimator {
    private static final int FRAME_BYTES = 128;
    private static final int CHILD_BYTES = 24;
    private static final int ACL_ENTRY_BYTES = 64;

    private final DataTree tree;

    ReplySizeEstimator(DataTree tree) {
        this.tree = tree;
    }

    int of(OpRequest request, int requestBytes, ClientConnection connection) {
        long sum = requestBytes;
        if (request instanceof MultiRead.Request multi) {
            for (OpRequest op : multi.ops()) {
                sum += single(op, connection);
            }
        } else {
            sum += single(request, connection);
        }
        return (int) Math.min(Integer.MAX_VALUE, sum);
    }

    private long single(OpRequest request, ClientConnection connection) {
        if (request instanceof GetData.Request get) {
            return Math.max(ofZnode(get.path(), Znode::dataLength), connection.largestWriteBytes);
        } else if (request instanceof GetChildren.Request get) {
            return ofZnode(get.path(), ReplySizeEstimator::ofChildren);
        } else if (request instanceof GetChildren2.Request get) {
            return ofZnode(get.path(), ReplySizeEstimator::ofChildren);
        } else if (request instanceof Exists.Request exists) {
            return ofZnode(exists.path(), node -> 0);
        } else if (request instanceof GetAcl.Request get) {
            return ofZnode(get.path(), node -> 0);
        } else if (request instanceof GetAllChildrenNumber.Request) {
            return (long) CHILD_BYTES * tree.nodeCount();
        } else if (request instanceof GetEphemerals.Request) {
            return (long) CHILD_BYTES * tree.ephemeralCountOf(connection.sessionId())
                    + tree.ephemeralPathBytesOf(connection.sessionId());
        }
        return FRAME_BYTES;
    }

    private long ofZnode(String path, ToLongFunction<Znode> content) {
        Znode node = tree.find(path);
        return node == null
                ? FRAME_BYTES
                : FRAME_BYTES
                        + content.applyAsLong(node)
                        + (long) ACL_ENTRY_BYTES * tree.aclOf(node).size();
    }

    private static long ofChildren(Znode node) {
        return (long) CHILD_BYTES * node.childCount();
    }
}
