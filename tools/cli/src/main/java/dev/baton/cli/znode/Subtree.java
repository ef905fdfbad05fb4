package dev.baton.cli.znode;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Pipeline;
import dev.baton.cli.output.ProgressLine;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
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
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Walks a subtree of the running ensemble, parents first and siblings in name order. It keeps only the znodes that
 * it has yet to visit, and reads the next ones together.
 *
 * <p>It skips znodes that are deleted concurrently, and those that it has no permission to read.
 */
public final class Subtree {
    /** The depth limit for an unlimited walk. */
    public static final int ALL_LEVELS = Integer.MAX_VALUE;

    /** How many znodes to read together if their data is needed, which can take a megabyte for each. */
    private static final int READ_AHEAD_WITH_CONTENT = 32;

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

        /** Whether its children are on the stack. */
        boolean expanded;

        /** Null until the znode has been requested. */
        @Nullable
        CompletableFuture<Answer> answer;

        Pending(String path, int depth) {
            this.path = path;
            this.depth = depth;
        }
    }

    private record Answer(ZnodeState node, List<String> children) {
        List<String> childPaths() {
            return children.stream()
                    .sorted()
                    .map(name -> ZnodePath.child(node.path(), name))
                    .toList();
        }
    }

    private interface AnswerVisitor {
        void visit(Answer answer, int depth) throws IOException;
    }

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
        walkAnswers(depthMax, (answer, depth) -> visitor.visit(answer.node(), depth));
    }

    /** Returns all paths in the order of ZooKeeper's shell: the children of a znode, and then the descendants of each. */
    List<String> paths() throws InterruptedException, IOException {
        List<String> paths = new ArrayList<>();
        walkAnswers(ALL_LEVELS, (answer, depth) -> {
            if (depth == 0) {
                paths.add(root);
            }
            paths.addAll(answer.childPaths());
        });
        return paths;
    }

    private void walkAnswers(int depthMax, AnswerVisitor visitor) throws InterruptedException, IOException {
        Deque<Pending> stack = new ArrayDeque<>(List.of(new Pending(root, 0)));
        while (!stack.isEmpty()) {
            if (stack.getFirst().answer == null) {
                readAhead(stack, depthMax);
            }
            Pending next = stack.pop();
            Answer answer;
            try {
                answer = await(Objects.requireNonNull(next.answer));
            } catch (NoAuthException e) {
                refused.add(next.path);
                continue;
            }
            visited.incrementAndGet();
            if (answer != null) {
                visitor.visit(answer, next.depth);
            }
        }
    }

    /**
     * Reads the first unread znodes on the stack, and inserts the children of each right behind it. The next call can
     * then read the children of all of them together, instead of waiting for those of each parent in turn.
     */
    private void readAhead(Deque<Pending> stack, int depthMax) throws InterruptedException {
        Deque<Pending> taken = new ArrayDeque<>();
        int room = withContent ? READ_AHEAD_WITH_CONTENT : Pipeline.WINDOW;
        while (room > 0 && !stack.isEmpty()) {
            Pending pending = stack.pop();
            taken.push(pending);
            if (pending.answer == null) {
                pending.answer = request(pending.path);
                room--;
            }
        }
        for (Pending pending : taken) {
            if (!pending.expanded && pending.depth < depthMax) {
                pending.expanded = true;
                childrenOf(pending).reversed().forEach(child -> stack.push(new Pending(child, pending.depth + 1)));
            }
            stack.push(pending);
        }
    }

    private static List<String> childrenOf(Pending pending) throws InterruptedException {
        try {
            return Pipeline.await(Objects.requireNonNull(pending.answer)).childPaths();
        } catch (NoNodeException | NoAuthException e) {
            return List.of(); // handled when the walk reaches this znode
        }
    }

    private CompletableFuture<Answer> request(String path) {
        CompletableFuture<NodeChildren> children = client.getChildrenAsync(path);
        return withContent
                ? children.thenCombine(read(client, path), (list, node) -> new Answer(node, list.names()))
                : children.thenApply(list -> new Answer(stateOf(path, null, List.of(), list.stat()), list.names()));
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
            return Pipeline.await(answer);
        } catch (NoNodeException e) {
            return null;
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
