package dev.baton.server.op;

import dev.baton.server.auth.Identities;
import dev.baton.server.tree.Znode;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes several reads against the same state of the tree. Each read succeeds or fails separately, and none registers
 * a watch.
 */
final class MultiReadHandler implements Handler<MultiRead.Request> {
    /** The fixed size of one result: its header, plus its error code or the length of its data. */
    private static final int RESULT_BYTES = 13;

    // A multiRead runs uninterrupted and can repeat a znode, so cap its running time regardless of the heap size.
    private static final int REPLY_BYTES_MAX = 256 << 20;
    private static final long CHILDREN_MAX = 2_000_000;

    private final ZnodeReader reader;
    private final ChildListWriter lists;

    MultiReadHandler(ZnodeReader reader, ChildListWriter lists) {
        this.reader = reader;
        this.lists = lists;
    }

    @Override
    public int handle(MultiRead.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        List<OpRequest> ops = request.ops();
        @Nullable Znode[] readable = new Znode[ops.size()];
        int[] refusals = new int[ops.size()];
        long bytesMax = Math.min(reply.bytesMax(), REPLY_BYTES_MAX);
        long bytes = 0;
        long children = 0;
        for (int i = 0; i < ops.size(); i++) {
            OpRequest op = ops.get(i);
            boolean wantsData = op.op() == OpCode.GET_DATA;
            Znode node = reader.find(wantsData ? ((GetData.Request) op).path() : ((GetChildren.Request) op).path());
            refusals[i] = reader.refusal(node, who);
            bytes += RESULT_BYTES;
            if (node != null && refusals[i] == OK) {
                readable[i] = node;
                bytes += wantsData ? node.dataLength() + (long) DataRecords.STAT_BYTES : lists.measure(node, reply);
                // Count the children even if their list is cached, so that whether a request hits the limit doesn't
                // depend on the cache.
                children += wantsData ? 0 : node.childCount();
            }
            if (bytes > bytesMax || children > CHILDREN_MAX && i > 0) {
                // Fail as soon as a limit is exceeded: measuring the rest of the reply could take as long as building
                // it.
                return ReplyBuilder.TOO_LARGE;
            }
        }
        if (!reply.reserve(bytes)) {
            return NO_ROOM;
        }
        for (int i = 0; i < ops.size(); i++) {
            reply.elementWritten();
            WireWriter body = reply.body();
            OpRequest op = ops.get(i);
            Znode node = readable[i];
            if (node == null) {
                MultiResults.error(body, refusals[i]);
                continue;
            }
            MultiResults.success(body, op.op().code());
            if (op.op() == OpCode.GET_DATA) {
                node.writeData(body);
                node.writeStat(body);
            } else {
                lists.write(node, reply);
            }
        }
        MultiResults.end(reply.body());
        return OK;
    }
}
