package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.ParticipantQueue;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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
 * <p>The participants also share their listings. Nobody can join ahead of an existing znode, so any listing that
 * contains a participant, however old, contains all those ahead of it. The exception is a writer that downgrades, which
 * puts a reader in its place.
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

    /**
     * The children of the parent.
     *
     * @param names the participants, in any order
     * @param foreign the children that {@link ParticipantLayout#check} needs
     * @param queue the participants in order, minus those known to have left since; null if no other local participant
     *     could use it
     */
    record Listing(
            List<String> names,
            List<String> foreign,
            @Nullable ParticipantQueue queue) {

        /** Returns at least the participants that a mutex, a reader or a writer needs to decide. */
        List<String> excerptFor(String own) {
            return queue == null ? names : queue.excerptFor(own);
        }
    }

    /** The number of local participants above which they wait for a shared listing rather than send their own. */
    private static final int CROWD = 16;

    /**
     * An old listing may contain other clients' participants that have left, and finding that out takes one read for
     * each. That is cheaper than a new listing only if they are few and the queue is long.
     */
    private static final int UNCERTAIN_MAX = 8;

    private static final int NAMES_PER_READ = 64;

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

    /** The keys of {@link #followersByNode}, in order. */
    private final ParticipantQueue local = new ParticipantQueue();

    /** The local writers that have begun a downgrade. */
    private final Set<String> downgrading = new HashSet<>();

    private @Nullable Listing latest;

    /** The requests for the next shared listing, which is sent when the previous one has arrived. */
    private final List<CompletableFuture<Listing>> nextRound = new ArrayList<>();

    private boolean nextRoundSyncs;
    private CompletableFuture<?> lastRound = CompletableFuture.completedFuture(this);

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
        followersByNode.putIfAbsent(name, new LinkedHashMap<>(2));
        local.add(name);
    }

    /** Records that a reader is about to replace a writer. Returns false if the writer is not, or no longer, local. */
    boolean downgrades(String writer) {
        if (!followersByNode.containsKey(writer)) {
            return false;
        }
        downgrading.add(writer);
        return true;
    }

    /** Reports that the server has deleted a local participant's znode, or that it did not exist. */
    void removed(String name) {
        gone(name);
        forget(name, true);
    }

    /** Reports that a participant no longer tracks its znode, which may still exist. */
    void abandoned(String name) {
        forget(name, false);
    }

    private void forget(String name, boolean deleted) {
        local.remove(name);
        downgrading.remove(name);
        Map<Follower, Integer> followers = followersByNode.remove(name);
        if (followers != null) {
            followers.forEach((follower, ticket) -> loop.execute(() -> follower.localNodeEnded(ticket, deleted)));
        }
    }

    /** Reports that the znode of any client's participant no longer exists. */
    void gone(String name) {
        ParticipantQueue queue = latestQueue();
        if (queue == null || !queue.contains(name)) {
            return;
        }
        if (mayHaveDowngraded(name)) {
            latest = null;
        } else {
            queue.remove(name);
        }
    }

    private boolean mayHaveDowngraded(String name) {
        return name.contains(AdmissionRule.WRITER_LABEL)
                && (!followersByNode.containsKey(name) || downgrading.contains(name));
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

    boolean isCrowded() {
        return drivers.size() > CROWD;
    }

    /** Lists the children with a request that is sent after this call. A crowd has only one listing in flight. */
    CompletableFuture<Listing> list(BatonClient client, String parent, boolean sync) {
        if (!isCrowded()) {
            return read(client, parent, sync);
        }
        CompletableFuture<Listing> listing = new CompletableFuture<>();
        nextRound.add(listing);
        nextRoundSyncs |= sync;
        if (nextRound.size() == 1) {
            lastRound.whenComplete((done, error) -> loop.execute(() -> startRound(client, parent)));
        }
        return listing;
    }

    private void startRound(BatonClient client, String parent) {
        List<CompletableFuture<Listing>> round = List.copyOf(nextRound);
        CompletableFuture<Listing> listing = read(client, parent, nextRoundSyncs);
        nextRound.clear();
        nextRoundSyncs = false;
        // Answer in the order of the requests, so that participants that must rejoin the queue keep their order.
        lastRound = listing.whenComplete((done, error) -> round.forEach(one -> Futures.forward(listing, one)));
    }

    private CompletableFuture<Listing> read(BatonClient client, String parent, boolean sync) {
        return Requests.afterQuorumSyncIf(sync, client, parent, () -> client.getChildrenAsync(parent))
                .thenApply(children -> listed(children.names(), drivers.size() > 1));
    }

    /** Prepares a listing from the server, and keeps it if there are other local participants to share it with. */
    Listing listed(List<String> children, boolean shared) {
        List<String> names = AdmissionRule.participants(children);
        ParticipantQueue queue = null;
        if (shared) {
            queue = new ParticipantQueue();
            names.forEach(queue::add);
        }
        Listing listing = new Listing(names, ParticipantLayout.foreignAmong(children), queue);
        latest = shared ? listing : null;
        return listing;
    }

    /** Returns the {@linkplain ParticipantQueue#excerptFor excerpt} that considers only local participants. */
    List<String> localExcerptFor(String own) {
        return local.excerptFor(own);
    }

    /** Returns an earlier listing that is good enough to rank a participant, or null if it needs a new one. */
    @Nullable
    Listing earlierListingFor(String own) {
        ParticipantQueue queue = latestQueue();
        if (queue == null || !queue.contains(own)) {
            return null;
        }
        int allowed = Math.min(UNCERTAIN_MAX, queue.size() / NAMES_PER_READ);
        long uncertain = queue.obstaclesOf(own)
                .filter(name -> !followersByNode.containsKey(name))
                .limit(allowed + 1L)
                .count();
        return uncertain <= allowed ? latest : null;
    }

    /** Returns the first participant as far as this client knows, if it knows one. */
    List<String> head() {
        ParticipantQueue queue = latestQueue();
        return queue == null ? List.of() : queue.head();
    }

    private @Nullable ParticipantQueue latestQueue() {
        return latest == null ? null : latest.queue();
    }
}
