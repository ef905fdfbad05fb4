package dev.baton.cli.znode;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.ProgressLine;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.server.backup.ZnodeState;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Walks a subtree of the running ensemble, parents first and siblings in name order. It keeps only the paths that it
 * has yet to visit, and pipelines the requests for the next ones.
 *
 * <p>It skips znodes that are deleted concurrently, and those that it has no permission to read.
 */
public final class Subtree {
    /** The depth limit for an unlimited walk. */
    public static final int ALL_LEVELS = Integer.MAX_VALUE;

    private static final int READ_AHEAD = 32;

    private final BatonClient client;
    private final String root;
    private final boolean withContent;
    private final AtomicLong visited = new AtomicLong();
    private final List<String> refused = new ArrayList<>();

    /** A visitor that is called for each znode in a walk. */
    @FunctionalInterface
    public interface Visitor {
        /** Visits a znode. The root of the subtree is at depth 0. */
        void visit(ZnodeState node, int depth) throws IOException;
    }

    /** A znode that the walk has yet to visit. */
    private static final class Pending {
        final String path;
        final int depth;

        @Nullable
        CompletableFuture<Answer> answer;

        Pending(String path, int depth) {
            this.path = path;
            this.depth = depth;
        }
    }

    private record Answer(ZnodeState node, List<String> children) {}

    /**
     * Creates a reader for one walk.
     *
     * @param withContent whether to read data and ACLs. Otherwise each znode has only its path and its stat
     */
    public Subtree(BatonClient client, String root, boolean withContent) {
        this.client = client;
        this.root = root;
        this.withContent = withContent;
    }

    /** Fails if a znode does not exist. */
    static void requireZnode(BatonClient client, String path) {
        if (client.exists(path).isEmpty()) {
            throw new CommandException(ExitCode.NO_ZNODE, "Node does not exist: " + path);
        }
    }

    /** Shows the progress of the next walk as one step. */
    public void show(ProgressLine progress, String step) {
        long total;
        try {
            total = progress.isOnTerminal() ? client.countDescendants(root) + 1L : 0;
        } catch (NoNodeException | NoAuthException | UnimplementedException e) {
            total = 0;
        }
        progress.begin(step, total, visited::get);
    }

    /** Passes each znode down to the given depth to the visitor. The caller must then call {@link #requireComplete}. */
    public void walk(int depthMax, Visitor visitor) throws InterruptedException, IOException {
        Deque<Pending> stack = new ArrayDeque<>(List.of(new Pending(root, 0)));
        while (!stack.isEmpty()) {
            Iterator<Pending> ahead = stack.iterator();
            for (int i = 0; i < READ_AHEAD && ahead.hasNext(); i++) {
                answerOf(ahead.next());
            }
            Pending next = stack.pop();
            Answer answer;
            try {
                answer = await(answerOf(next));
            } catch (NoAuthException e) {
                refused.add(next.path);
                continue;
            }
            visited.incrementAndGet();
            if (answer != null) {
                visitor.visit(answer.node(), next.depth);
                if (next.depth < depthMax) {
                    answer.children().stream()
                            .sorted(Comparator.reverseOrder())
                            .forEachOrdered(
                                    name -> stack.push(new Pending(ZnodePath.child(next.path, name), next.depth + 1)));
                }
            }
        }
    }

    private CompletableFuture<Answer> answerOf(Pending pending) {
        if (pending.answer == null) {
            String path = pending.path;
            CompletableFuture<NodeChildren> children = client.getChildrenAsync(path);
            pending.answer = withContent
                    ? children.thenCombine(read(client, path), (list, node) -> new Answer(node, list.names()))
                    : children.thenApply(list -> new Answer(stateOf(path, null, List.of(), list.stat()), list.names()));
        }
        return pending.answer;
    }

    /** Reads the data and the ACL of one znode. */
    static CompletableFuture<ZnodeState> read(BatonClient client, String path) {
        return client.getDataAsync(path)
                .thenCombine(
                        client.getAclAsync(path), (data, acl) -> stateOf(path, data.data(), acl.acl(), data.stat()));
    }

    private static ZnodeState stateOf(String path, byte @Nullable [] data, List<Acl> acl, Stat stat) {
        return new ZnodeState(path, data, acl, stat, stat.ephemeralOwner());
    }

    /** Waits for the result of a read. Returns null if the znode does not exist. */
    static <T> @Nullable T await(CompletableFuture<T> answer) throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof NoNodeException) {
                return null;
            }
            throw e.getCause() instanceof BatonException failure ? failure : new IllegalStateException(e.getCause());
        }
    }

    /** Returns the znodes that the walk skipped because this client has no permission to read them. */
    public List<String> refused() {
        return List.copyOf(refused);
    }

    /** Fails if the walk skipped znodes that this client has no permission to read. */
    public void requireComplete() {
        requireNone(refused);
    }

    /** Fails if the server denied access to any paths, with the same message as ZooKeeper's shell for each. */
    public static void requireNone(Collection<String> refused) {
        if (!refused.isEmpty()) {
            throw new CommandException(
                    ExitCode.NO_RIGHT,
                    "Insufficient permission : " + String.join("\nInsufficient permission : ", refused));
        }
    }
}
