package dev.baton.client.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.mirror.TreeMirrorOutput.Ask;
import dev.baton.client.mirror.TreeMirrorOutput.What;
import dev.baton.client.stream.Freshness.Level;
import dev.baton.client.stream.StreamItem;
import dev.baton.client.stream.StreamItem.Change;
import dev.baton.client.stream.StreamItem.ChangeType;
import dev.baton.client.stream.StreamItem.Gap;
import dev.baton.client.stream.StreamItem.Resynced;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import dev.baton.wire.path.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the mirror against a model of a server, with seeded random choices. Changes can happen at any time, replies
 * and events arrive in the server's order, connections can break at any step, sessions can expire, and replies from
 * earlier connections can arrive late.
 *
 * <p>At the end, the copy must equal the tree. No znode may return to an earlier state, and the mirror must report each
 * change exactly once or report a gap that covers it. Whenever it has caught up, its changes must add up to its copy.
 */
class TreeMirrorSimTest {
    private static final int SEEDS =
            Integer.getInteger("baton.mirror.seeds", Boolean.getBoolean("baton.extended") ? 1_000 : 100);
    private static final String ROOT = "/r";

    @ParameterizedTest
    @EnumSource
    void copyEqualsTreeAndNoChangeIsMissedWithoutAGap(TreeMirror.Scope scope) {
        long base = Long.getLong("baton.seed", 1);
        int gaps = 0;
        int resyncs = 0;
        int changes = 0;
        for (int i = 0; i < SEEDS; i++) {
            World world = new World(base + i, scope);
            try {
                world.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + (base + i) + " scope=" + scope + ": " + e.getMessage(), e);
            }
            gaps += world.count(StreamItem.Gap.class);
            resyncs += world.count(StreamItem.Resynced.class);
            changes += world.count(StreamItem.Change.class);
        }
        // Make sure that the random runs have actually exercised the difficult cases.
        assertThat(gaps).isGreaterThan(SEEDS);
        assertThat(resyncs).isGreaterThan(SEEDS);
        // the mirror reports fewer changes if it tracks only the root's children
        assertThat(changes).isGreaterThan((scope.isChildren() ? 3 : 10) * SEEDS);
    }

    /** A recreated znode has as many child changes and children as the old one, but other children. */
    @Test
    void theChildrenOfARecreatedZnodeAreListed() {
        new World(56_002, TreeMirror.Scope.SUBTREE).run();
    }

    private record Done(long zxid, ChangeType type, String path) {}

    private static final class ServerNode {
        final long czxid;
        long mzxid;
        long pzxid;
        int version;
        int cversion;
        byte[] data;

        ServerNode(long zxid) {
            czxid = zxid;
            mzxid = zxid;
            pzxid = zxid;
            data = String.valueOf(zxid).getBytes(StandardCharsets.US_ASCII);
        }
    }

    private static final class World {
        final Random random;
        final TreeMirror.Scope scope;
        final TreeMirror mirror;
        final TreeMap<String, ServerNode> tree = new TreeMap<>();
        final List<Done> history = new ArrayList<>();
        final List<StreamItem> items = new ArrayList<>();
        final Map<String, Long> newest = new HashMap<>();
        final Deque<TreeMirrorOutput> toServer = new ArrayDeque<>();
        final Deque<TreeMirrorInput> toClient = new ArrayDeque<>();
        final List<TreeMirrorInput> late = new ArrayList<>();
        boolean up;
        boolean watching;
        boolean retry;
        int yields;
        long zxid = 1;

        World(long seed, TreeMirror.Scope scope) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.scope = scope;
            mirror = new TreeMirror(ROOT, scope, 1);
            tree.put("/", new ServerNode(zxid));
        }

        int count(Class<? extends StreamItem> kind) {
            return (int) items.stream().filter(kind::isInstance).count();
        }

        void run() {
            for (int i = 0; i < random.nextInt(12); i++) {
                mutate();
            }
            int steps = 100 + random.nextInt(300);
            for (int i = 0; i < steps; i++) {
                switch (random.nextInt(10)) {
                    case 0, 1, 2 -> mutate();
                    case 3, 4, 5 -> serve();
                    case 6, 7, 8 -> deliver();
                    default -> disturb();
                }
            }
            settle();
            checkEqual();
            if (scope != TreeMirror.Scope.CHILD_NAMES) { // a mirror of child names has no zxids to check
                checkNothingMissed();
            }
        }

        void disturb() {
            if (random.nextInt(3) == 0) {
                if (up) {
                    breakConnection();
                } else {
                    connect();
                }
            } else if (retry && up) {
                retry = false;
                step(new TreeMirrorInput.Up(watching));
            } else if (!late.isEmpty() && up) {
                step(late.remove(random.nextInt(late.size())));
            }
        }

        void breakConnection() {
            up = false;
            for (TreeMirrorInput input : toClient) {
                if (input instanceof TreeMirrorInput.Answer && random.nextBoolean()) {
                    late.add(input);
                }
            }
            toServer.clear();
            toClient.clear();
            step(new TreeMirrorInput.Down());
        }

        void connect() {
            up = true;
            boolean sameSession = watching && random.nextInt(3) > 0;
            watching = sameSession;
            step(new TreeMirrorInput.Up(sameSession));
        }

        void settle() {
            if (!up) {
                connect();
            }
            for (int i = 0; i < 100_000 && (!toServer.isEmpty() || !toClient.isEmpty() || retry || yields > 0); i++) {
                if (retry && toServer.isEmpty() && toClient.isEmpty()) {
                    retry = false;
                    step(new TreeMirrorInput.Up(watching));
                }
                serve();
                deliver();
            }
            assertThat(mirror.level()).isEqualTo(Level.LIVE);
        }

        void mutate() {
            String path = randomPath();
            ServerNode node = tree.get(path);
            if (node == null) {
                String parent = ZnodePath.parent(path);
                if (tree.containsKey(parent)) {
                    zxid++;
                    tree.put(path, new ServerNode(zxid));
                    childOp(parent);
                    happened(ChangeType.CREATED, WatchEventType.NODE_CREATED, path);
                }
            } else if (random.nextInt(3) == 0 && children(path).isEmpty()) {
                zxid++;
                tree.remove(path);
                childOp(ZnodePath.parent(path));
                happened(ChangeType.DELETED, WatchEventType.NODE_DELETED, path);
            } else {
                zxid++;
                node.mzxid = zxid;
                node.version++;
                node.data = String.valueOf(zxid).getBytes(StandardCharsets.US_ASCII);
                happened(ChangeType.DATA_CHANGED, WatchEventType.NODE_DATA_CHANGED, path);
            }
        }

        void childOp(String parent) {
            ServerNode node = tree.get(parent);
            node.cversion++;
            node.pzxid = zxid;
        }

        void happened(ChangeType type, WatchEventType event, String path) {
            history.add(new Done(zxid, type, path));
            if (up && watching) {
                toClient.add(new TreeMirrorInput.Event(event, path, zxid));
            }
        }

        String randomPath() {
            StringBuilder path = new StringBuilder(ROOT);
            for (int depth = random.nextInt(3); depth > 0; depth--) {
                path.append('/').append(random.nextBoolean() ? "a" : random.nextBoolean() ? "a-b" : "b");
            }
            return path.toString();
        }

        List<String> children(String path) {
            List<String> names = new ArrayList<>();
            for (String each : tree.keySet()) {
                if (!each.equals("/") && ZnodePath.parent(each).equals(path)) {
                    names.add(ZnodePath.name(each));
                }
            }
            return names;
        }

        void serve() {
            TreeMirrorOutput next = toServer.poll();
            if (next == null) {
                return;
            }
            if (next instanceof TreeMirrorOutput.Watch watch) {
                boolean ok = random.nextInt(20) > 0;
                watching |= ok;
                toClient.add(new TreeMirrorInput.Watching(watch.epoch(), ok));
                return;
            }
            Ask ask = (Ask) next;
            ServerNode node = tree.get(ask.path());
            boolean failed = random.nextInt(200) == 0;
            Stat stat = node == null || failed ? null : stat(ask.path(), node);
            byte[] data = stat != null && ask.what() == What.DATA ? node.data : null;
            List<String> names = stat != null && ask.what() == What.CHILDREN ? children(ask.path()) : List.of();
            toClient.add(new TreeMirrorInput.Answer(ask, stat, data, names, zxid, failed, false));
        }

        Stat stat(String path, ServerNode node) {
            return new Stat(
                    node.czxid,
                    node.mzxid,
                    0,
                    0,
                    node.version,
                    node.cversion,
                    0,
                    0,
                    node.data.length,
                    children(path).size(),
                    node.pzxid);
        }

        void deliver() {
            // Resume the mirror only rarely, so that events arrive while it is still working through a child list.
            if (yields > 0 && random.nextInt(8) == 0) {
                yields--;
                step(new TreeMirrorInput.Resume());
                return;
            }
            TreeMirrorInput input = toClient.poll();
            if (input != null) {
                step(input);
            }
        }

        void step(TreeMirrorInput input) {
            List<TreeMirrorOutput> out = new ArrayList<>();
            mirror.step(input, out);
            for (TreeMirrorOutput output : out) {
                switch (output.kind()) {
                    case WATCH, ASK -> toServer.add(output);
                    case EMIT -> items.add(((TreeMirrorOutput.Emit) output).item());
                    case RETRY -> retry = true;
                    case YIELD -> yields++;
                    case LEVEL -> {
                        // Nothing to do: the test reads the freshness level directly from the mirror.
                    }
                }
            }
            mirror.nodes().forEach((path, node) -> {
                Long before = newest.put(path, node.stat().mzxid());
                assertThat(before == null || before <= node.stat().mzxid())
                        .as(path + " went back")
                        .isTrue();
            });
            if (mirror.isSettled()) {
                checkChangesLeadToTheCopy();
            }
        }

        boolean isCopied(String path) {
            return scope.isChildren()
                    ? !path.equals("/") && ZnodePath.parent(path).equals(ROOT)
                    : path.equals(ROOT) || path.startsWith(ROOT + "/");
        }

        /** A listener that applies each change to its own map must end up with the copy. */
        void checkChangesLeadToTheCopy() {
            Map<String, Long> applied = new HashMap<>();
            for (StreamItem item : items) {
                if (item instanceof Change change && change.type() == ChangeType.DELETED) {
                    applied.remove(change.path());
                } else if (item instanceof Change change) {
                    applied.put(
                            change.path(),
                            change.stat() == null ? -1 : change.stat().mzxid());
                }
            }
            Map<String, Long> copy = new HashMap<>();
            mirror.nodes().forEach((path, node) -> copy.put(path, node.stat().mzxid()));
            assertThat(applied).as("%s", items).isEqualTo(copy);
        }

        void checkEqual() {
            Set<String> expected = new HashSet<>(tree.keySet());
            expected.removeIf(path -> !isCopied(path));
            assertThat(mirror.nodes().keySet()).containsExactlyInAnyOrderElementsOf(expected);
            if (scope == TreeMirror.Scope.CHILD_NAMES) {
                return;
            }
            mirror.nodes().forEach((path, node) -> {
                ServerNode real = tree.get(path);
                assertThat(node.stat().czxid()).as(path).isEqualTo(real.czxid);
                assertThat(node.stat().mzxid()).as(path).isEqualTo(real.mzxid);
                if (scope == TreeMirror.Scope.SUBTREE || scope == TreeMirror.Scope.CHILDREN) {
                    assertThat(node.data()).as(path).isEqualTo(real.data);
                }
            });
        }

        void checkNothingMissed() {
            long from = items.stream()
                    .filter(Resynced.class::isInstance)
                    .map(Resynced.class::cast)
                    .findFirst()
                    .orElseThrow()
                    .toZxid();
            Set<Done> reported = new HashSet<>();
            List<Gap> gaps = new ArrayList<>();
            for (StreamItem item : items) {
                if (item instanceof Change change
                        && change.zxid() != Change.ZXID_UNKNOWN
                        && change.type() != ChangeType.PRESENT) {
                    assertThat(reported.add(new Done(change.zxid(), change.type(), change.path())))
                            .as("reported once: " + change)
                            .isTrue();
                } else if (item instanceof Gap gap) {
                    gaps.add(gap);
                }
            }
            for (Done done : history) {
                if (done.zxid() > from && isCopied(done.path()) && !reported.contains(done)) {
                    assertThat(gaps)
                            .as(done + " is neither reported nor in a gap; items " + items)
                            .anyMatch(gap -> gap.fromZxid() < done.zxid()
                                    && done.zxid() <= gap.toZxid()
                                    && (done.path().equals(gap.path())
                                            || done.path().startsWith(gap.path() + "/")));
                }
            }
            assertThat(history).containsAll(reported);
        }
    }
}
