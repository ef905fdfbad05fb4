package dev.baton.recipes.internal.contention;

import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks the participants that one client has under one parent znode, so that they can notify each other directly when
 * their znodes go away. If many threads share a client, most participants are local, and one that waits behind a local
 * participant needs no read, watch or event from the server.
 *
 * <p>The server still decides each admission. A znode counts as deleted only when the server has replied to the delete.
 * That reply also proves that the session, which owns the other znodes, was alive at the time. If a participant loses
 * its znode in any other way, those behind it must ask the server.
 *
 * <p>Confined to the event loop. Replies can arrive in any order; a late one merely makes a participant ask the server.
 */
final class LocalParticipants {
    /** A participant that is waiting for a local znode to go away. */
    interface Follower {
        /**
         * Reports that the local participant no longer holds its znode.
         *
         * @param ticket the value that was passed to {@link #follow}
         * @param deleted whether the server has deleted the node; if not, it may still exist
         */
        void localNodeEnded(int ticket, boolean deleted);
    }

    private record Following(int ticket, Follower follower) {}

    private static final Logger LOG = SafeLogger.of(LocalParticipants.class);

    /** The per-client registry of participants, keyed by the server path of their parent. */
    private static final class OfClient {
        final Map<String, LocalParticipants> byParent = new HashMap<>();

        /**
         * The parents for which a sequence number overflow warning has been logged. The set stays small, because a
         * warning takes more than 1.7 billion participants.
         */
        final Set<String> warned = new HashSet<>();
    }

    private OfClient all = new OfClient();
    private String key = "";

    /** The participants, in the order in which they joined. */
    private final Set<ContentionDriver> drivers = new LinkedHashSet<>();

    /** The znodes of local participants, each with the participants that are waiting for it. */
    private final Map<String, List<Following>> followersByNode = new HashMap<>();

    /**
     * The latest child listing, minus the local participants that have left since. Null while there are no other local
     * participants.
     */
    private @Nullable List<String> children;

    /** Notifies each waiting participant in a separate event loop task, so that the calls do not nest. */
    private final Executor loop;

    LocalParticipants(Executor loop) {
        this.loop = loop;
    }

    /**
     * Registers a participant with its client's other participants under the same parent znode, until it calls
     * {@link #leave}. The returned instance is shared by all recipe objects for that parent, even across views of the
     * client.
     */
    static LocalParticipants join(RecipeContext context, String parent, ContentionDriver driver) {
        OfClient all = context.shared(OfClient.class, OfClient::new);
        String key = context.serverPath(parent);
        LocalParticipants participants =
                all.byParent.computeIfAbsent(key, absent -> new LocalParticipants(context::execute));
        participants.all = all;
        participants.key = key;
        participants.drivers.add(driver);
        return participants;
    }

    /** Returns a client's participants under a znode, in the order in which they joined. */
    static List<ContentionDriver> under(RecipeContext context, String parent) {
        LocalParticipants participants =
                context.shared(OfClient.class, OfClient::new).byParent.get(context.serverPath(parent));
        return participants == null ? List.of() : List.copyOf(participants.drivers);
    }

    /**
     * Removes a participant. When the last participant under a parent znode leaves, the client discards its entry for
     * that parent.
     */
    void leave(ContentionDriver driver) {
        drivers.remove(driver);
        if (drivers.isEmpty()) {
            all.byParent.remove(key);
        }
    }

    /**
     * Logs a warning when the sequence numbers under a parent are about to overflow, once per parent.
     *
     * @return whether this call has logged the warning
     */
    boolean warnOfOverflow(String parent, String name) {
        if (!QueuePosition.isLateInRange(name) || !all.warned.add(parent)) {
            return false;
        }
        LOG.warn(
                "80% of the sequence numbers are used path={} node={}; locks and elections will fail when they"
                        + " run out. To restart at 0, delete the path while it has no participants",
                parent, name);
        return true;
    }

    /** Records that a local participant has created its znode. */
    void appeared(String name) {
        followersByNode.putIfAbsent(name, new ArrayList<>(2));
    }

    /** Reports that the server has deleted a znode, or that it did not exist. */
    void removed(String name) {
        for (Following following : forget(name, true)) {
            loop.execute(() -> following.follower().localNodeEnded(following.ticket(), true));
        }
    }

    /** Reports that a participant no longer tracks its znode, which may still exist. */
    void abandoned(String name) {
        for (Following following : forget(name, false)) {
            loop.execute(() -> following.follower().localNodeEnded(following.ticket(), false));
        }
    }

    private List<Following> forget(String name, boolean gone) {
        List<Following> followers = followersByNode.remove(name);
        if (followersByNode.isEmpty()) {
            children = null;
        } else if (gone && children != null) {
            children.remove(name);
        }
        return followers == null ? List.of() : followers;
    }

    /**
     * Notifies a participant when a znode goes away, like a watch. Returns false if the znode is not local, in which
     * case the participant must ask the server.
     */
    boolean follow(String name, int ticket, Follower follower) {
        unfollow(name, follower);
        List<Following> followers = followersByNode.get(name);
        return followers != null && followers.add(new Following(ticket, follower));
    }

    /** Stops notifying a participant. */
    void unfollow(String name, Follower follower) {
        List<Following> followers = followersByNode.get(name);
        if (followers != null) {
            followers.removeIf(following -> following.follower() == follower);
        }
    }

    /** Stores a child listing received from the server. */
    void listed(List<String> names) {
        children = followersByNode.size() > 1 ? new ArrayList<>(names) : null;
    }

    /**
     * Returns a cached child listing that shows exactly who is ahead of one of this client's znodes, or null if the
     * server has to be asked. The cached listing is exact if all participants ahead belong to this client, because
     * nobody can join ahead of an existing znode, and this client knows when its own participants leave.
     */
    @Nullable
    List<String> exactListingFor(String own) {
        if (children == null) {
            return null;
        }
        QueuePosition position = QueuePosition.of(own, children);
        boolean known = position.present() && position.predecessor(name -> !followersByNode.containsKey(name)) == null;
        return known ? List.copyOf(children) : null;
    }
}
