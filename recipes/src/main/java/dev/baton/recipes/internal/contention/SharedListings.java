package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.Futures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.AdmissionRule.Decision;
import dev.baton.recipes.internal.statemachine.ParticipantQueue;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists the children of one parent znode for all of a client's participants under it, so that thousands of waiters do
 * not each read thousands of names. Confined to the event loop.
 *
 * <p>Sharing is safe because nobody can join ahead of an existing znode: any listing that contains a participant,
 * however old, contains all those ahead of it. The exception is a writer that downgrades, which puts a reader in its
 * place.
 */
final class SharedListings {
    /**
     * The answer to a request for a listing.
     *
     * @param names the participants in any order, or at least those that decide the requester's next step
     * @param front the participants at the front of the queue as far as they are known, for timeout messages
     */
    record Answer(List<String> names, List<String> front) {}

    /**
     * A listing from the server.
     *
     * @param names the participants, in any order
     * @param foreign the children that {@link ParticipantLayout#check} needs
     * @param queue the participants in order, minus those known to have left since; empty unless shared
     * @param shared whether the local participants were a crowd or the majority. Otherwise a listing is rarely reused,
     *     and sorting its names does not pay
     */
    private record Listing(List<String> names, List<String> foreign, ParticipantQueue queue, boolean shared) {
        Listing() {
            this(List.of(), List.of(), new ParticipantQueue(), false);
        }

        List<String> excerptFor(String own) {
            return shared ? queue.excerptFor(own) : names;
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

    private final Executor loop;
    private final IntSupplier participantCount;

    /** The znodes of this client's participants. */
    private final ParticipantQueue local = new ParticipantQueue();

    /** The local writers that have begun a downgrade. */
    private final Set<String> downgrading = new HashSet<>();

    private Listing latest = new Listing();

    /** The requests for a crowd's next listing, which is sent when the previous one has arrived. */
    private final List<CompletableFuture<Listing>> nextRound = new ArrayList<>();

    private boolean nextRoundSyncs;
    private CompletableFuture<?> lastRound = CompletableFuture.completedFuture(this);

    SharedListings(Executor loop, IntSupplier participantCount) {
        this.loop = loop;
        this.participantCount = participantCount;
    }

    /**
     * Answers a participant from the cheapest source that cannot admit it wrongly: this client's own znodes, the latest
     * listing, or a new one. Fails if a listing shows a participant of an incompatible client library.
     *
     * @param own the participant's znode, or null if its name is not known yet
     * @param sync whether the listing must show all earlier transactions
     */
    CompletableFuture<Answer> list(BatonClient client, ContentionSpec spec, @Nullable String own, boolean sync) {
        if (sync) {
            // Skip the layout check. The participant is only looking for its znode, and must find it to delete it.
            return request(client, spec.parent(), true).thenApply(listing -> answer(listing, listing.names()));
        }
        if (own == null || !ranksByNeighbors(spec)) {
            return requestChecked(client, spec).thenApply(listing -> answer(listing, listing.names()));
        }
        // Other clients' participants do not matter yet if this one waits for a local one, and ranks again after that.
        List<String> neighbors = local.excerptFor(own);
        if (spec.rule().decide(QueuePosition.of(own, neighbors)) instanceof Decision.Await await && !await.last()) {
            return CompletableFuture.completedFuture(
                    new Answer(neighbors, latest.queue().head()));
        }
        if (isLatestUsefulFor(own)) {
            return reuseLatest(client, spec, own);
        }
        return requestChecked(client, spec).thenApply(listing -> answer(listing, listing.excerptFor(own)));
    }

    /**
     * Returns whether the two nearest obstacles decide the admission, as for mutexes, readers and writers. An election
     * also has the rule for writers, but needs a new listing to detect incompatible participants.
     */
    private static boolean ranksByNeighbors(ContentionSpec spec) {
        return spec.rule() == AdmissionRule.MUTEX
                || spec.rule() == AdmissionRule.READER
                || spec.label().equals(AdmissionRule.WRITER_LABEL);
    }

    private boolean isLatestUsefulFor(String own) {
        ParticipantQueue queue = latest.queue();
        if (!queue.contains(own)) {
            return false;
        }
        int allowed = Math.min(UNCERTAIN_MAX, queue.size() / NAMES_PER_READ);
        long uncertain = queue.obstaclesOf(own)
                .filter(name -> !local.contains(name))
                .limit(allowed + 1L)
                .count();
        return uncertain <= allowed;
    }

    private CompletableFuture<Answer> reuseLatest(BatonClient client, ContentionSpec spec, String own) {
        Answer answer = new Answer(latest.excerptFor(own), latest.queue().head());
        return ParticipantLayout.check(client, spec, latest.foreign()).thenCompose(checked -> {
            if (answer.names().size() > 1) {
                return CompletableFuture.completedFuture(answer);
            }
            // This answer admits the participant, but an old listing does not show that its znode still exists.
            return client.existsAsync(ZnodePath.child(spec.parent(), own))
                    .thenApply(stat -> stat.isPresent() ? answer : new Answer(List.of(), answer.front()));
        });
    }

    private Answer answer(Listing listing, List<String> names) {
        // Each participant keeps the front, so a crowd would keep too many long listings in memory.
        return new Answer(names, isCrowded() ? listing.queue().head() : listing.names());
    }

    boolean isCrowded() {
        return participantCount.getAsInt() > CROWD;
    }

    // ---- new listings

    private CompletableFuture<Listing> requestChecked(BatonClient client, ContentionSpec spec) {
        CompletableFuture<Listing> request = request(client, spec.parent(), /* sync= */ false);
        if (spec.replaced() != null) {
            return request; // a downgrade admits no new holder
        }
        return request.thenCompose(listing ->
                ParticipantLayout.check(client, spec, listing.foreign()).thenApply(checked -> listing));
    }

    /** Lists the children with a request that is sent after this call. A crowd has only one listing in flight. */
    private CompletableFuture<Listing> request(BatonClient client, String parent, boolean sync) {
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
                .thenApply(children -> {
                    List<String> names = AdmissionRule.participants(children.names());
                    ParticipantQueue queue = new ParticipantQueue();
                    int locals = participantCount.getAsInt();
                    boolean shared = isCrowded() || (locals > 1 && locals > names.size() / 2);
                    if (shared) {
                        names.forEach(queue::add);
                    }
                    latest = new Listing(names, ParticipantLayout.foreignAmong(children.names()), queue, shared);
                    return latest;
                });
    }

    // ---- changes between listings

    /** Records the znode of a local participant. */
    void addLocal(String name) {
        local.add(name);
    }

    /** Records that no local participant tracks a znode anymore. It may still exist. */
    void removeLocal(String name) {
        local.remove(name);
        downgrading.remove(name);
    }

    /** Records that a reader is about to replace a writer. Returns false if the writer is not, or no longer, local. */
    boolean downgrades(String writer) {
        if (!local.contains(writer)) {
            return false;
        }
        downgrading.add(writer);
        return true;
    }

    /** Records that the znode of any client's participant no longer exists. */
    void gone(String name) {
        boolean mayHaveDowngraded =
                name.contains(AdmissionRule.WRITER_LABEL) && (!local.contains(name) || downgrading.contains(name));
        if (mayHaveDowngraded && latest.queue().contains(name)) {
            latest = new Listing();
        } else {
            latest.queue().remove(name);
        }
    }
}
