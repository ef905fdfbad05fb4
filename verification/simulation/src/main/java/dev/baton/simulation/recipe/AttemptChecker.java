package dev.baton.simulation.recipe;

import dev.baton.recipes.queue.WorkItem;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the attempts and dead letters of a work queue against the committed history. Every attempt is counted, no item
 * is delivered more often than allowed or becomes a dead letter too early, and a client handles one item at a time whose
 * previous attempt crashed. A requeue leaves none of the dead letters that its caller could know of, even in a full
 * queue. No item that was claimed during a pause is delivered before its end. When all faults are healed, every item that comes due is acknowledged or becomes a dead letter.
 */
final class AttemptChecker implements RecipeChecker {
    /** One claim of an item. */
    private static final class Claim {
        final Item item;
        final long token;
        final long session;

        /**
         * Whether the claim ended without updating the item's attempts, as happens when its session expires or closes.
         */
        boolean crashed;

        /** Whether the previous attempt of the item crashed. */
        boolean retriesCrash;

        /** The czxid of the pause during which the claim was committed, or 0. */
        long pause;

        boolean ackRequested;
        boolean failRequested;
        boolean failConfirmed;
        long retryNotBeforeMillis;

        Claim(Item item, long token, long session) {
            this.item = item;
            this.token = token;
            this.session = session;
        }

        ClaimId id() {
            return new ClaimId(item.name(), token);
        }
    }

    /** Identifies a claim. The token alone does not, because the claims of one transaction share it. */
    private record ClaimId(String item, long token) {}

    /** One item znode in the queue. A requeued dead letter counts as a new item. */
    private record Item(String name, long czxid, List<Claim> claims) {}

    /** The end of the name of a note that parks a dead letter in the queue. */
    private static final String PARKED = "~" + Long.toString(Long.MAX_VALUE, Character.MAX_RADIX);

    final int maxAttempts;

    /** The number of handlers in each program, or 0 if the programs take and poll. */
    final int handlers;

    private final RecipeWorkloads recipeWorkloads;
    private final QueueChecker queueChecker;
    private final String root;
    private final Map<String, Item> items = new HashMap<>();
    private final Map<ClaimId, Claim> claims = new HashMap<>();
    private final Map<ClaimId, Claim> open = new LinkedHashMap<>();
    private Set<String> parked = Set.of();
    private final Set<Long> purged = new HashSet<>();

    /** The calls of {@code retryNow} that may still end a backoff. */
    private int earlyRetries;

    AttemptChecker(RecipeWorkloads recipeWorkloads, QueueChecker queueChecker, int maxAttempts, int handlers) {
        this.recipeWorkloads = recipeWorkloads;
        this.queueChecker = queueChecker;
        this.maxAttempts = maxAttempts;
        this.handlers = handlers;
        this.root = recipeWorkloads.root;
        recipeWorkloads.historyChecker.watch(zxid -> recipeWorkloads.guarded(() -> onDecided(zxid)));
    }

    private @Nullable Znode find(String path) {
        return recipeWorkloads.historyChecker.tree().find(path);
    }

    private List<Znode> childrenChangedAt(String path, long zxid) {
        List<Znode> children = new ArrayList<>();
        Znode parent = find(path);
        if (parent != null && parent.pzxid() == zxid) {
            parent.forEachChild(children::add);
        }
        return children;
    }

    /** Returns the claims in the order of their transaction, which tells which of them were claimed ahead. */
    private List<Znode> claimsCreatedAt(long zxid) {
        return childrenChangedAt(root + "-claims", zxid).stream()
                .filter(claim -> claim.czxid() == zxid)
                .sorted(Comparator.comparingInt(
                        claim -> recipeWorkloads.historyChecker.positionOfCreation(root + "-claims/" + claim.name())))
                .toList();
    }

    private void onDecided(long zxid) {
        for (Claim claim : List.copyOf(open.values())) {
            if (!recipeWorkloads.exists(root + "-claims/" + claim.item.name(), claim.token)) {
                open.remove(claim.id());
                claim.crashed = recipeWorkloads.exists(root + "/" + claim.item.name(), claim.item.czxid())
                        && !notesChangedAt(claim.item, zxid);
            }
        }
        for (Znode claim : claimsCreatedAt(zxid)) {
            Znode item = find(root + "/" + claim.name());
            if (item != null) {
                claimed(item, claim);
            }
        }
        for (Znode letter : childrenChangedAt(root + "-dead", zxid)) {
            if (letter.czxid() == zxid) {
                String name = itemOf(letter);
                ViolationError.unless(
                        find(root + "/" + name) == null, "RECIPE", "%s is a dead letter, but is still queued", name);
                died(name);
            }
        }
        followParking();
    }

    private void followParking() {
        Set<String> before = parked;
        parked = parkingNotes().map(AttemptChecker::itemOf).collect(Collectors.toCollection(TreeSet::new));
        for (String name : parked) {
            if (!before.contains(name)) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_PARKED);
                died(name);
            }
        }
        // An item that is no longer parked starts over.
        before.stream().filter(name -> !parked.contains(name)).forEach(items::remove);
    }

    private static String itemOf(Znode noteOrLetter) {
        return noteOrLetter.name().substring(0, noteOrLetter.name().indexOf('~'));
    }

    private Stream<Znode> parkingNotes() {
        return notes().stream().filter(note -> note.name().endsWith(PARKED));
    }

    /** Returns the zxids at which the current dead letters were moved or parked. */
    List<Long> deadLetters() {
        List<Znode> moved = new ArrayList<>();
        Znode parent = find(root + "-dead");
        if (parent != null) {
            parent.forEachChild(moved::add);
        }
        return Stream.concat(moved.stream(), parkingNotes()).map(Znode::czxid).toList();
    }

    /** Checks the result of requeueing all dead letters, by a client that had seen the given transaction. */
    void requeuedAll(long seenZxid) {
        ViolationError.unless(
                deadLetters().stream().allMatch(zxid -> zxid > seenZxid),
                "RECIPE",
                "a requeue of all dead letters has left some behind");
    }

    private List<Znode> notes() {
        List<Znode> notes = new ArrayList<>();
        Znode state = find(root + "-state");
        if (state != null) {
            state.forEachChild(shard -> shard.forEachChild(notes::add));
        }
        return notes;
    }

    private boolean notesChangedAt(Item item, long zxid) {
        return notes().stream().anyMatch(note -> note.name().startsWith(item.name()) && note.mzxid() == zxid);
    }

    private void claimed(Znode node, Znode claimNode) {
        ViolationError.unless(!parked.contains(node.name()), "RECIPE", "the dead letter %s was claimed", node.name());
        Item item = items.get(node.name());
        if (item == null || item.czxid() != node.czxid()) {
            item = new Item(node.name(), node.czxid(), new ArrayList<>());
            items.put(node.name(), item);
        }
        Claim claim = new Claim(item, claimNode.czxid(), claimNode.ephemeralOwner());
        claim.pause = pause();
        if (claim.pause != 0) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_CLAIMED_DURING_PAUSE);
        }
        item.claims().add(claim);
        claims.put(claim.id(), claim);
        open.put(claim.id(), claim);
        if (handlers > 0) {
            checkClaimsAhead(claim);
        }
    }

    /** A consumer holds at most four items for each handler, and only one unless this claim can spare an attempt. */
    private void checkClaimsAhead(Claim latest) {
        long held = open.values().stream()
                .filter(claim -> claim.session == latest.session && !claim.ackRequested)
                .count();
        boolean canSpare = maxAttempts > 1 && latest.item.claims().size() == 1;
        ViolationError.unless(
                held <= (canSpare ? 4L : 1L) * handlers,
                "RECIPE",
                "%s was claimed by a consumer with %s handlers and %s items",
                latest.item.name(),
                handlers,
                held);
        if (held > handlers) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_CLAIMED_AHEAD);
        }
    }

    void ackRequested(WorkItem<?> work) {
        claim(work).ackRequested = true;
    }

    /** Returns the czxid of the current pause, or 0. */
    long pause() {
        Znode pause = find(root + "-state/paused");
        return pause == null ? 0 : pause.czxid();
    }

    private void died(String name) {
        Item item = items.get(name);
        if (item == null) {
            throw new ViolationError("RECIPE", name + " is a dead letter, but was never claimed");
        }
        long failures = item.claims().stream()
                .filter(c -> c.failRequested && !c.crashed)
                .count();
        long crashes = item.claims().stream().filter(c -> c.crashed).count();
        ViolationError.unless(
                failures + crashes >= maxAttempts,
                "RECIPE",
                "%s became a dead letter after %s, but is allowed %s attempts",
                name,
                failures + " failures and " + crashes + " crashes",
                maxAttempts);
        recipeWorkloads.reached(
                failures >= maxAttempts ? CoveragePoint.RECIPE_WORK_DEAD : CoveragePoint.RECIPE_WORK_DEAD_BY_CRASH);
    }

    private Claim claim(WorkItem<?> work) {
        Claim claim = claims.get(new ClaimId(work.id(), work.fencingToken()));
        if (claim == null) {
            throw new ViolationError("RECIPE", "an item was delivered without a claim");
        }
        return claim;
    }

    /**
     * Records that a client program has received an item.
     *
     * @param held the other items that the program is working on
     */
    void delivered(WorkItem<?> work, List<WorkItem<?>> held, long nowMillis) {
        Claim claim = claim(work);
        int attempt = work.attempt();
        List<Claim> earlier =
                claim.item.claims().stream().filter(c -> c.token < claim.token).toList();
        long certain =
                earlier.stream().filter(c -> c.crashed || c.failConfirmed).count();
        long possible =
                earlier.stream().filter(c -> c.crashed || c.failRequested).count();
        String name = claim.item.name();
        ViolationError.unless(
                claim.pause == 0 || claim.pause != pause(), "RECIPE", "%s was delivered during a pause", name);
        ViolationError.unless(
                attempt > certain && attempt <= possible + 1,
                "RECIPE",
                "%s was delivered as attempt %s after %s earlier attempts",
                name,
                attempt,
                certain + " to " + possible);
        ViolationError.unless(
                attempt <= maxAttempts,
                "RECIPE",
                "%s was delivered as attempt %s, but the maximum is %s",
                name,
                attempt,
                maxAttempts);
        ViolationError.unless(
                earlier.stream().allMatch(c -> !c.failConfirmed || c.retryNotBeforeMillis <= nowMillis),
                "RECIPE",
                "%s was delivered during its backoff",
                name);
        for (Claim previous : earlier) {
            // A release is not an attempt, so it leaves the outcome of the attempt before it.
            claim.retriesCrash = previous.crashed || (claim.retriesCrash && !previous.failRequested);
        }
        if (claim.retriesCrash) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_RETRIED_AFTER_CRASH);
            ViolationError.unless(
                    held.stream().map(this::claim).noneMatch(c -> c.retriesCrash && c.session == claim.session),
                    "RECIPE",
                    "%s was delivered after a crash to a client that was already retrying another crashed item",
                    name);
        } else if (attempt > 1) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_RETRIED);
        }
    }

    void failRequested(WorkItem<?> work, long retryNotBeforeMillis) {
        claim(work).failRequested = true;
        claim(work).retryNotBeforeMillis = earlyRetries > 0 ? 0 : retryNotBeforeMillis;
    }

    void retryNowRequested() {
        earlyRetries++;
        claims.values().forEach(claim -> claim.retryNotBeforeMillis = 0);
    }

    void retryNowConfirmed() {
        earlyRetries--;
    }

    void failConfirmed(WorkItem<?> work) {
        claim(work).failConfirmed = true;
    }

    /** Records that a client program is about to purge a dead letter. */
    void purging(long item) {
        purged.add(item);
    }

    @Override
    public boolean isCalm() {
        return recipeWorkloads.programs.stream().noneMatch(program -> ((WorkQueueWorkload) program).isConsuming())
                || queueChecker.holdsOnlyItemsDueAfterTheRun(parked);
    }

    @Override
    public void finish() {
        purged.forEach(queueChecker::uncertain);
        queueChecker.finish(List.of(root, root + "-dead"));
    }
}
