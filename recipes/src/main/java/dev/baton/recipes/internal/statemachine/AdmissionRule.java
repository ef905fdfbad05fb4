package dev.baton.recipes.internal.statemachine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a participant is admitted, based on the participants ahead of it. All participants of the same kind
 * under one znode use the same rule. Rules are stateless.
 *
 * <p>A rule considers only the participants ahead. Their number can only decrease, so a rule never has to withdraw an
 * admission.
 */
@FunctionalInterface
public interface AdmissionRule {
    /** The label in a reader's znode name, as in Curator's layout. */
    String READER_LABEL = "__READ__";

    /** The label in a writer's znode name, as in Curator's layout. */
    String WRITER_LABEL = "__WRIT__";

    /** The label that kazoo uses for writers and mutexes. */
    String FOREIGN_WRITER_LABEL = "__lock__";

    /** The label that kazoo uses for readers. */
    String FOREIGN_READER_LABEL = "__rlock__";

    /**
     * Matches the znode names that any known client uses for mutexes and read-write locks, but not for permits or
     * elections.
     */
    Pattern OF_LOCK = Pattern.compile("((.*-)?lock-|.*(" + READER_LABEL + "|" + WRITER_LABEL + "|"
            + FOREIGN_READER_LABEL + "|" + FOREIGN_WRITER_LABEL + "))-?[0-9]{9,10}");

    /** The labels that precede the sequence number in participants' names, for all known client libraries. */
    List<String> LABELS = List.of(
            "lock-", "latch-", "lease-", READER_LABEL, WRITER_LABEL, FOREIGN_READER_LABEL, FOREIGN_WRITER_LABEL);

    /**
     * Admits one holder at a time, in the order of creation. Each participant waits for the one directly before it. If
     * that predecessor is the writer of a read-write lock, the participant behaves as under {@link #WRITER}.
     */
    AdmissionRule MUTEX = position -> awaitNearest(position, name -> true, name -> !name.contains(WRITER_LABEL));

    /**
     * Admits a writer when no participant is ahead of it. It always lists the participants again when its predecessor
     * leaves, because a writer that downgrades leaves a reader's znode in its place.
     */
    AdmissionRule WRITER = position -> awaitNearest(position, name -> true, name -> false);

    /** Admits a reader when no writer is ahead of it. Otherwise the reader waits for the nearest writer. */
    AdmissionRule READER = position -> awaitNearest(position, AdmissionRule::isWriter, name -> true);

    /** Returns the rule for the reader in a lock downgrade, which ignores the writer that it replaces. */
    static AdmissionRule readerBehind(String writer) {
        if (QueuePosition.sequenceOf(writer) == QueuePosition.NO_SEQUENCE) {
            throw new IllegalArgumentException("the name of a sequential znode must end in a number: " + writer);
        }
        return position -> awaitNearest(position, name -> isWriter(name) && !name.equals(writer), name -> true);
    }

    /**
     * Admits a limited number of concurrent holders, in creation order.
     *
     * <p>Any holder's departure can admit a participant, so participants watch the list of children instead of their
     * predecessor. This causes no herd effect as long as only one participant is waiting at a time.
     *
     * @param limit read for each decision; call {@link ContentionMachine#ruleChanged} when it changes
     */
    static AdmissionRule limited(Limit limit) {
        return position -> position.aheadCount(name -> true) < limit.holdersMax()
                ? new Decision.Admit()
                : new Decision.AwaitChange();
    }

    /** Supplies the current maximum number of holders. */
    @FunctionalInterface
    interface Limit {
        /** Returns the limit, which is never negative. */
        int holdersMax();
    }

    /**
     * Returns the names that belong to participants. The same parent can have unrelated sequential children, which may
     * never go away.
     */
    static List<String> participants(List<String> names) {
        List<String> participants = new ArrayList<>(names);
        participants.removeIf(name -> labelOf(name) == null);
        return participants;
    }

    /** Returns the label in a participant's name, or null if the name is not a participant's. */
    static @Nullable String labelOf(String name) {
        int start = QueuePosition.sequenceStart(name);
        for (String label : LABELS) {
            if (start > 0 && (hasLabel(name, label, start) || hasLabel(name, label, start - 1))) {
                return label;
            }
        }
        return null;
    }

    /** Returns whether a label ends at the given index. A label that begins with a letter must be a whole word. */
    private static boolean hasLabel(String name, String label, int end) {
        int start = end - label.length();
        return name.startsWith(label, start) && (start == 0 || label.charAt(0) == '_' || name.charAt(start - 1) == '-');
    }

    /** Returns whether a name belongs to a participant of a mutex or a read-write lock. */
    static boolean isOfLock(String name) {
        return OF_LOCK.matcher(name).matches();
    }

    /**
     * Returns how many of a lock's participants hold it: either the first one, or all readers at the head of the queue.
     * A writer that is downgrading briefly has two znodes with the same number, and both count.
     *
     * @param inOrder all participants of one lock, as returned by {@link QueuePosition#inOrder}
     */
    static int holderCount(List<String> inOrder) {
        int count = 0;
        boolean onlyReaders = true;
        for (String name : inOrder) {
            onlyReaders &= !isWriter(name);
            if (count > 0
                    && !onlyReaders
                    && QueuePosition.sequenceOf(name) != QueuePosition.sequenceOf(inOrder.get(0))) {
                break;
            }
            count++;
        }
        return count;
    }

    /**
     * Returns whether a participant excludes readers. This is true for everything but a reader, including a mutex at
     * the same path.
     */
    static boolean isWriter(String name) {
        return !name.contains(READER_LABEL) && !name.contains(FOREIGN_READER_LABEL);
    }

    private static Decision awaitNearest(
            QueuePosition position, Predicate<String> obstacle, Predicate<String> leavesNoObstacle) {
        @Nullable String nearest = position.predecessor(obstacle);
        if (nearest == null) {
            return new Decision.Admit();
        }
        boolean lastAdmits = leavesNoObstacle.test(nearest);
        @Nullable String beyond = lastAdmits ? position.nearestBefore(nearest, obstacle) : null;
        return new Decision.Await(nearest, lastAdmits && beyond == null, beyond);
    }

    /**
     * Returns what a participant at this position must do. Its znode must be {@linkplain QueuePosition#present()
     * present}.
     */
    Decision decide(QueuePosition position);

    /** The decision for one participant. */
    sealed interface Decision {
        /** The participant is admitted. */
        record Admit() implements Decision {}

        /**
         * The participant must wait until another participant's znode is deleted.
         *
         * @param name the znode to watch
         * @param last whether its deletion admits the participant without another listing, which is the case if nobody
         *     else is in the way
         * @param secondPredecessor the znode ahead of the watched one, or null if it does not matter. When that znode
         *     is deleted, the waiting participant lists the children in advance
         */
        record Await(String name, boolean last, @Nullable String secondPredecessor) implements Decision {}

        /** The participant must wait until the children change, and then be evaluated again. */
        record AwaitChange() implements Decision {}
    }
}
