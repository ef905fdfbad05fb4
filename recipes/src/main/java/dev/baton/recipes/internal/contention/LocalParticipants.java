package dev.baton.recipes.internal.contention;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The participants of one client below one node, which report the end of their nodes to each other. If many threads use
 * one client, most participants are local. A participant behind a local one then needs no read, no watch and no event
 * from the server.
 *
 * <p>The server still decides each admission. A node counts as deleted when the server has replied to its removal. The
 * reply also proves that the session, which owns the other nodes, was alive then. If a participant loses its node in
 * another way, the participants behind it must ask the server.
 *
 * <p>Thread-safe. Replies can arrive in any order: a late one only makes a participant ask the server.
 */
final class LocalParticipants {
    /** A participant that waits for the end of a local node. */
    interface Follower {
        /**
         * Reports that the local participant no longer has the node.
         *
         * @param ticket as passed to {@link #follow}
         * @param deleted whether the server has deleted the node; if not, it can still exist
         */
        void localNodeEnded(int ticket, boolean deleted);
    }

    private record Following(int ticket, Follower follower) {}

    /** By client and parent node, with weak references. */
    private static final Cache<Object, Cache<String, LocalParticipants>> ALL =
            Caffeine.newBuilder().weakKeys().build();

    /** The nodes of local participants, each with the participants that wait for its end; guarded by this. */
    private final Map<String, List<Following>> followersByNode = new HashMap<>();

    /**
     * The latest list of the children, without local participants that have left since. It is null while there are no
     * other local participants; guarded by this.
     */
    private @Nullable List<String> children;

    /**
     * Calls the followers on the event loop. The thread that releases a lock must not run their code, and they must not
     * call each other.
     */
    private final Executor loop;

    LocalParticipants(Executor loop) {
        this.loop = loop;
    }

    /**
     * Returns the local participants of a client below a node. All recipe objects for the znode share them, also those
     * of other views of the client.
     */
    static LocalParticipants below(BatonClient client, String parent) {
        ClientHooks.NodeKey key = ClientHooks.nodeKey(client, parent);
        return ALL.get(
                        key.owner(),
                        unknown -> Caffeine.newBuilder().weakValues().build())
                .get(key.path(), unknown -> new LocalParticipants(task -> ClientHooks.runOnEventLoop(client, task)));
    }

    /** Adds a node of a local participant. */
    synchronized void appeared(String name) {
        followersByNode.putIfAbsent(name, new ArrayList<>(2));
    }

    /** Reports that the server has deleted a node, or that the node did not exist. */
    void removed(String name) {
        for (Following following : forget(name, true)) {
            loop.execute(() -> following.follower().localNodeEnded(following.ticket(), true));
        }
    }

    /** Reports that a participant no longer follows its node, which can still exist. */
    void abandoned(String name) {
        for (Following following : forget(name, false)) {
            loop.execute(() -> following.follower().localNodeEnded(following.ticket(), false));
        }
    }

    private synchronized List<Following> forget(String name, boolean gone) {
        List<Following> followers = followersByNode.remove(name);
        if (followersByNode.isEmpty()) {
            children = null;
        } else if (gone && children != null) {
            children.remove(name);
        }
        return followers == null ? List.of() : followers;
    }

    /**
     * Reports the end of a node to a participant, like a watch. The result is false if the node is not local; then the
     * participant must ask the server.
     */
    synchronized boolean follow(String name, int ticket, Follower follower) {
        unfollow(name, follower);
        List<Following> followers = followersByNode.get(name);
        return followers != null && followers.add(new Following(ticket, follower));
    }

    /** Stops the reports to a participant. */
    synchronized void unfollow(String name, Follower follower) {
        List<Following> followers = followersByNode.get(name);
        if (followers != null) {
            followers.removeIf(following -> following.follower() == follower);
        }
    }

    /** Stores a list of the children from the server. */
    synchronized void listed(List<String> names) {
        children = followersByNode.size() > 1 ? new ArrayList<>(names) : null;
    }

    /**
     * Returns a list that contains exactly the participants before an own node, or null if this client does not know
     * them. It knows them if they are all local: since the list of the server, they can only have left.
     */
    synchronized @Nullable List<String> exactListingFor(String own) {
        if (children == null) {
            return null;
        }
        QueuePosition position = QueuePosition.of(own, children);
        boolean known = position.present() && position.predecessor(name -> !followersByNode.containsKey(name)) == null;
        return known ? List.copyOf(children) : null;
    }
}
