package dev.baton.server.backup;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.server.tree.SequenceCounter;
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.CreateTtl;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Computes the requests that restore the data and ACLs of znodes to an earlier state. */
public final class Undo {
    private static final String RESERVED = "/zookeeper";

    private Undo() {}

    /**
     * Returns the changes that restore the earlier state. Ephemeral and reserved znodes are left alone, as are the
     * ancestors of an ephemeral znode, which would block their deletion.
     *
     * @param present the current znodes, by path
     * @param past the same part of the tree in the earlier state
     */
    public static List<Difference> steps(SortedMap<String, ZnodeState> present, SortedMap<String, ZnodeState> past) {
        return Difference.between(present, past).stream()
                .filter(step -> !isKept(step, present))
                .toList();
    }

    /** Returns the differences that {@link #steps} leaves out. */
    public static List<Difference> kept(SortedMap<String, ZnodeState> present, SortedMap<String, ZnodeState> past) {
        return Difference.between(present, past).stream()
                .filter(step -> isKept(step, present))
                .toList();
    }

    /**
     * Returns the requests that advance the {@link SequenceCounter} of a znode to a value, or at least by one. They
     * must be sent in one transaction, so that no client sees the temporary marker znode.
     */
    public static List<OpRequest> advanceSequence(String parent, int value) {
        String marker = SequenceCounter.markerPath(parent, value);
        return List.of(
                new Create2.Request(marker, null, Acl.OPEN, CreateMode.PERSISTENT.flag()),
                new Delete.Request(marker, 0));
    }

    private static boolean isKept(Difference step, SortedMap<String, ZnodeState> present) {
        String path = step.path();
        if (path.equals(RESERVED)
                || path.startsWith(RESERVED + "/")
                || isEphemeral(step.before())
                || isEphemeral(step.after())) {
            return true;
        }
        return step.after() == null
                && present.tailMap(path + "/").entrySet().stream()
                        .takeWhile(below -> below.getKey().startsWith(path + "/"))
                        .anyMatch(below -> isEphemeral(below.getValue()));
    }

    private static boolean isEphemeral(@Nullable ZnodeState node) {
        return node != null && ZnodeLifetime.of(node.owner()) == ZnodeLifetime.EPHEMERAL;
    }

    /**
     * Returns the requests in execution order: parents are created first and deleted last. Each request expects the
     * version of the znode in {@link Difference#before()}, so it fails if another client has changed the znode
     * meanwhile.
     */
    public static List<OpRequest> requests(List<Difference> steps) {
        List<OpRequest> requests = new ArrayList<>();
        for (Difference step : steps) {
            ZnodeState wanted = step.after();
            if (wanted != null && step.before() == null) {
                requests.add(create(wanted));
            } else if (wanted != null && step.before() != null) {
                change(step.before(), wanted, requests);
            }
        }
        for (int i = steps.size() - 1; i >= 0; i--) {
            ZnodeState found = steps.get(i).before();
            if (steps.get(i).after() == null && found != null) {
                requests.add(new Delete.Request(found.path(), found.stat().version()));
            }
        }
        return requests;
    }

    /**
     * Returns the path of a znode that another client has deleted and recreated since the steps were computed, or null
     * if there is none. A version check cannot detect this, since the new znode can have the same version as the
     * deleted one.
     *
     * @param now the current znodes, by path
     */
    public static @Nullable String findRecreated(List<Difference> steps, SortedMap<String, ZnodeState> now) {
        return steps.stream()
                .map(Difference::before)
                .filter(before -> before != null && isRecreated(before, now.get(before.path())))
                .map(ZnodeState::path)
                .findFirst()
                .orElse(null);
    }

    private static boolean isRecreated(ZnodeState before, @Nullable ZnodeState now) {
        return now != null && now.stat().czxid() != before.stat().czxid();
    }

    private static OpRequest create(ZnodeState wanted) {
        String path = wanted.path();
        return switch (ZnodeLifetime.of(wanted.owner())) {
            case CONTAINER ->
                new CreateContainer.Request(path, wanted.data(), wanted.acl(), CreateMode.CONTAINER.flag());
            case TTL -> {
                int flags = CreateMode.PERSISTENT_WITH_TTL.flag();
                long ttlMillis = ZnodeLifetime.ttlMillis(wanted.owner());
                yield new CreateTtl.Request(path, wanted.data(), wanted.acl(), flags, ttlMillis);
            }
            case PERSISTENT, EPHEMERAL ->
                new Create2.Request(path, wanted.data(), wanted.acl(), CreateMode.PERSISTENT.flag());
        };
    }

    private static void change(ZnodeState before, ZnodeState wanted, List<OpRequest> requests) {
        if (!Arrays.equals(before.data(), wanted.data())) {
            requests.add(new SetData.Request(
                    wanted.path(), wanted.data(), before.stat().version()));
        }
        if (!before.acl().equals(wanted.acl())) {
            requests.add(new SetAcl.Request(
                    wanted.path(), wanted.acl(), before.stat().aversion()));
        }
    }
}
