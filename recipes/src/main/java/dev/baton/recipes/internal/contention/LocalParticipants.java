package dev.baton.recipes.internal.contention;

import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
public final class LocalParticipants {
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

    private static final SafeLogger LOG = SafeLogger.of(LocalParticipants.class);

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

    /** The znodes of local participants, each with the participants that are waiting for it and their tickets. */
    private final Map<String, Map<Follower, Integer>> followersByNode = new HashMap<>();

    private final SharedListings listings;

    /** Notifies each waiting participant in a separate event loop task, so that the calls do not nest. */
    private final Executor loop;

    LocalParticipants(Executor loop) {
        this.loop = loop;
        this.listings = new SharedListings(loop, drivers::size);
    }

    SharedListings listings() {
        return listings;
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

    /** Returns the names of the znodes under a parent that a thread has acquired through this client. */
    public static List<String> heldByThread(RecipeContext context, String parent, @Nullable Object thread) {
        return under(context, parent)
                .filter(driver -> driver.isHeldBy(thread))
                .flatMap(driver -> Stream.ofNullable(driver.ownName()))
                .toList();
    }

    /** Returns the participant of this client that has waited longest under a parent, or null if none is waiting. */
    public static @Nullable ContentionDriver longestWaiting(RecipeContext context, String parent) {
        return under(context, parent)
                .filter(ContentionDriver::isWaiting)
                .findFirst()
                .orElse(null);
    }

    /** Returns a client's participants under a znode, in the order in which they joined. */
    private static Stream<ContentionDriver> under(RecipeContext context, String parent) {
        LocalParticipants participants =
                context.shared(OfClient.class, OfClient::new).byParent.get(context.serverPath(parent));
        return participants == null ? Stream.empty() : participants.drivers.stream();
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
        followersByNode.putIfAbsent(name, new LinkedHashMap<>(2));
        listings.addLocal(name);
    }

    /** Reports that the server has deleted a local participant's znode, or that it did not exist. */
    void removed(String name) {
        listings.gone(name);
        forget(name, true);
    }

    /** Reports that a participant no longer tracks its znode, which may still exist. */
    void abandoned(String name) {
        forget(name, false);
    }

    private void forget(String name, boolean deleted) {
        listings.removeLocal(name);
        Map<Follower, Integer> followers = followersByNode.remove(name);
        if (followers != null) {
            followers.forEach((follower, ticket) -> loop.execute(() -> follower.localNodeEnded(ticket, deleted)));
        }
    }

    /**
     * Notifies a participant when a znode goes away, like a watch. Returns false if the znode is not local, in which
     * case the participant must ask the server.
     */
    boolean follow(String name, int ticket, Follower follower) {
        Map<Follower, Integer> followers = followersByNode.get(name);
        if (followers != null) {
            followers.put(follower, ticket);
        }
        return followers != null;
    }

    /** Stops notifying a participant. */
    void unfollow(String name, Follower follower) {
        Map<Follower, Integer> followers = followersByNode.get(name);
        if (followers != null) {
            followers.remove(follower);
        }
    }
}
