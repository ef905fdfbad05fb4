package dev.baton.benchmarks.load;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Sync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists a znode with many children, which the first connection creates. It uses {@code getChildren2}, because that is
 * the form whose replies Apache ZooKeeper caches.
 */
public final class ListScript implements Script {
    /** A 19-byte name plus its length prefix. */
    private static final int CHILD_BYTES = 23;

    private final int children;
    private final boolean changing;
    private final String parent;
    private final byte[] list;
    private final byte[] create;
    private final byte[] delete;
    private long sent;

    /**
     * @param children the number of children, a multiple of 1,000
     * @param changing whether the script creates or deletes a child before each listing, which only one connection may
     *     do
     */
    public ListScript(int children, boolean changing) {
        this.children = children;
        this.changing = changing;
        parent = Scripts.ROOT + "/" + parentName();
        list = Frames.request(0, new GetChildren2.Request(parent, false));
        create = Frames.create(parent + "/extra", null, CreateMode.EPHEMERAL.flag());
        delete = Frames.delete(parent + "/extra");
    }

    private String parentName() {
        return "list-" + children;
    }

    @Override
    public void prepare(RawConnection connection) throws IOException {
        // Sync first, because another connection may have created the children through a different member.
        connection.call(Frames.request(0, new Sync.Request(Scripts.ROOT)));
        GetChildren.Request root = new GetChildren.Request(Scripts.ROOT, false);
        var existing = (GetChildren.Response) root.op().decodeResponse(connection.call(Frames.request(0, root)));
        if (existing.children().contains(parentName())) {
            return;
        }
        connection.call(Frames.create(parent, null, 0));
        for (int first = 0; first < children; first += BenchNodes.GROUP_SIZE) {
            List<OpRequest> creates = new ArrayList<>();
            for (int child = first; child < first + BenchNodes.GROUP_SIZE; child++) {
                creates.add(new Create.Request(parent + "/member-" + (100_000_000_000L + child), null, Acl.OPEN, 0));
            }
            connection.call(Frames.request(0, new Multi.Request(creates)));
        }
    }

    @Override
    public int replyBytesMax() {
        return Script.super.replyBytesMax() + children * CHILD_BYTES;
    }

    @Override
    public int next(ByteBuffer out) {
        long step = sent++ % 4;
        if (changing && step % 2 == 0) {
            out.put(step == 0 ? create : delete);
            return WRITE;
        }
        out.put(list);
        return READ;
    }

    @Override
    public void onReply(ByteBuffer in, int start, int end) {
        if (!changing && in.getInt(start) != children) {
            throw new LoadFailedException("the list has " + in.getInt(start) + " children, expected " + children);
        }
    }
}
