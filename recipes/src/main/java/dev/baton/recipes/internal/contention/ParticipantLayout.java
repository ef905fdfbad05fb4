package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LayoutMismatchException;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which other client libraries name their participants. Baton's participants wait for all of them, but
 * theirs wait only for znodes in their own layout, so mutual exclusion holds only if the layouts match.
 */
public enum ParticipantLayout {
    MUTEX(
            "Curator's InterProcessMutex or LeaderSelector",
            "a Mutex with LockOptions.Layout.CURATOR, or a LeaderLatch with LeaderOptions.Layout.SELECTOR"
                    + " (for @LeaderOnly, baton.election.layout=selector)"),
    LATCH(
            "Curator's LeaderLatch",
            "a LeaderLatch with LeaderOptions.Layout.LATCH (for @LeaderOnly, baton.election.layout=latch)"),
    READ_WRITE("Curator's InterProcessReadWriteLock", "a DistributedReadWriteLock"),
    SEMAPHORE("Curator's InterProcessSemaphoreV2 or InterProcessSemaphoreMutex", "a DistributedSemaphore"),
    KAZOO(
            "kazoo's locks",
            "a Mutex with LockOptions.Layout.KAZOO (in Spring, baton.lock.layout=kazoo), or"
                    + " Layout.CURATOR_AND_KAZOO if kazoo has matching extra_lock_patterns");

    private static final String LEASES = "leases";

    /** The index of the UUID's version digit in a participant's name. */
    private static final int VERSION_INDEX = "_c_01234567-0123-".length();

    private final String users;
    private final String remedy;

    ParticipantLayout(String users, String remedy) {
        this.users = users;
        this.remedy = remedy;
    }

    /**
     * Returns a random id for a participant's name. Its UUID version is 8 (custom), whereas Curator's is 4, so a
     * listing alone shows which participants are Baton's.
     */
    static UUID newParticipantId() {
        UUID random = UUID.randomUUID();
        return new UUID((random.getMostSignificantBits() & ~0xF000L) | 0x8000L, random.getLeastSignificantBits());
    }

    private static boolean isBatons(String name) {
        return name.startsWith("_c_") && name.startsWith("-8", VERSION_INDEX - 1);
    }

    private static @Nullable ParticipantLayout ofLabel(String label) {
        return switch (label) {
            case "lock-" -> MUTEX;
            case "latch-" -> LATCH;
            case "lease-" -> SEMAPHORE;
            case AdmissionRule.READER_LABEL, AdmissionRule.WRITER_LABEL -> READ_WRITE;
            case AdmissionRule.FOREIGN_READER_LABEL, AdmissionRule.FOREIGN_WRITER_LABEL -> KAZOO;
            default -> null;
        };
    }

    /** Returns the layout of another library's participant, or null for any other child. */
    private static @Nullable ParticipantLayout ofForeign(String name) {
        String label = isBatons(name) ? null : AdmissionRule.labelOf(name);
        return label == null ? null : ofLabel(label);
    }

    /**
     * Returns an exception for the first child whose client library would ignore this participant, or null if there is
     * none.
     */
    public static @Nullable LayoutMismatchException findMismatch(
            BatonClient client, ContentionSpec spec, List<String> children) {
        for (String name : children) {
            ParticipantLayout theirs = ofForeign(name);
            if (theirs != null && theirs != ofLabel(spec.label()) && !(theirs == KAZOO && spec.kazooWaits())) {
                return theirs.mismatch(client, spec, name);
            }
        }
        return null;
    }

    /** Returns the children that {@link #check} needs: one for each foreign layout, and a semaphore's permits. */
    static List<String> foreignAmong(List<String> children) {
        Set<ParticipantLayout> seen = EnumSet.noneOf(ParticipantLayout.class);
        List<String> samples = new ArrayList<>();
        for (String name : children) {
            ParticipantLayout layout = ofForeign(name);
            if (layout == null ? name.equals(LEASES) : seen.add(layout)) {
                samples.add(name);
            }
        }
        return samples;
    }

    /**
     * Checks children for participants from an incompatible client library. Completes with them, or fails with a
     * {@link LayoutMismatchException}. Sends a request only if the path looks like a semaphore's.
     */
    static CompletableFuture<List<String>> check(BatonClient client, ContentionSpec spec, List<String> children) {
        LayoutMismatchException mismatch = findMismatch(client, spec, children);
        if (mismatch != null) {
            return CompletableFuture.failedFuture(mismatch);
        }
        if (!children.contains(LEASES)) {
            return CompletableFuture.completedFuture(children);
        }
        // A child named "leases" may belong to a semaphore, so look for permits under it. The name alone proves
        // nothing, since it could also be a nested lock or an operator's znode.
        return client.getChildrenAsync(ZnodePath.child(spec.parent(), LEASES))
                .thenApply(leases -> {
                    for (String name : leases.names()) {
                        if (ofForeign(name) == SEMAPHORE) {
                            throw SEMAPHORE.mismatch(client, spec, LEASES + "/" + name);
                        }
                    }
                    return children;
                })
                .exceptionallyCompose(wrapped -> {
                    Throwable error = CallbackFuture.unwrapped(wrapped);
                    return error instanceof NoNodeException || error instanceof NoAuthException
                            ? CompletableFuture.completedFuture(children)
                            : CompletableFuture.failedFuture(error);
                });
    }

    private LayoutMismatchException mismatch(BatonClient client, ContentionSpec spec, String name) {
        return new LayoutMismatchException(
                Failures.context("join", spec.parent(), client),
                "the participant " + name + " has the layout of " + users + " and does not wait for this recipe's '"
                        + spec.label() + "' znodes; to share the path with it, use " + remedy);
    }
}
