package dev.baton.recipes.internal.statemachine;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a participant is admitted, from the participants before it. All participants of one kind below one node
 * have the same rule. A rule has no state.
 *
 * <p>A rule considers only the participants before the own node. Their number can only fall, so a rule never withdraws
 * an admission.
 */
@FunctionalInterface
public interface AdmissionRule {
    /** The label of a reader's node, as in Curator's layout. */
    String READER_LABEL = "__READ__";

    /** The label of a writer's node, as in Curator's layout. */
    String WRITER_LABEL = "__WRIT__";

    /** The label of the node of kazoo's writer and of its mutex. */
    String FOREIGN_WRITER_LABEL = "__lock__";

    /** The label of the node of kazoo's reader. */
    String FOREIGN_READER_LABEL = "__rlock__";

    /**
     * Matches the nodes of mutexes and read-write locks of all known clients, but not those of permits and elections.
     */
    Pattern OF_LOCK = Pattern.compile("((.*-)?lock-|.*(" + READER_LABEL + "|" + WRITER_LABEL + "|"
            + FOREIGN_READER_LABEL + "|" + FOREIGN_WRITER_LABEL + "))-?[0-9]{9,10}");

    /** How the names of participants end before their number, for all known clients. */
    List<String> LABELS = List.of(
            "lock-", "latch-", "lease-", READER_LABEL, WRITER_LABEL, FOREIGN_READER_LABEL, FOREIGN_WRITER_LABEL);

    /** Admits one holder at a time, in the order of creation. Each participant waits for the one directly before it. */
    AdmissionRule MUTEX = position -> awaitNearest(position, name -> true, true);

    /**
     * Admits a writer when no participant is before it. It lists the participants again when the one directly before it
     * has left. The reason is that a writer that changes to the read lock leaves a reader's node in its place.
     */
    AdmissionRule WRITER = position -> awaitNearest(position, name -> true, false);

    /** Admits a reader when no writer is before it. It waits for the nearest writer. */
    AdmissionRule READER = position -> awaitNearest(position, AdmissionRule::isWriter, true);

    /** Admits a reader that replaces a writer of the same owner, and ignores that writer. */
    static AdmissionRule readerBehind(String writer) {
        if (QueuePosition.sequenceOf(writer) == QueuePosition.NO_SEQUENCE) {
            throw new IllegalArgumentException("the name of a sequential znode ends in a number: " + writer);
        }
        return position -> awaitNearest(position, name -> isWriter(name) && !name.equals(writer), true);
    }

    /**
     * Admits several holders at a time, in the order of creation.
     *
     * <p>The end of any holder can admit a participant, so participants watch the children and not the one directly
     * before them. If only one waits at a time, no participant wakes up without need.
     *
     * @param limit read at each decision; call {@link ContentionMachine#ruleChanged} when it changes
     */
    static AdmissionRule limited(Limit limit) {
        return position -> position.aheadCount(name -> true) < limit.holdersMax()
                ? new Decision.Admit()
                : new Decision.AwaitChange();
    }

    /** Returns how many holders there can be now. */
    @FunctionalInterface
    interface Limit {
        /** Returns a number that is not negative. */
        int holdersMax();
    }

    /**
     * Returns the names that belong to participants. Other sequential znodes can be below the same parent, and they may
     * never go away.
     */
    static List<String> participants(List<String> names) {
        return names.stream().filter(AdmissionRule::isParticipant).toList();
    }

    private static boolean isParticipant(String name) {
        int start = QueuePosition.sequenceStart(name);
        return start > 0
                && LABELS.stream().anyMatch(label -> hasLabel(name, label, start) || hasLabel(name, label, start - 1));
    }

    /** Returns whether a label ends at an index. A label that begins with a letter must be a word. */
    private static boolean hasLabel(String name, String label, int end) {
        int start = end - label.length();
        return name.startsWith(label, start) && (start == 0 || label.charAt(0) == '_' || name.charAt(start - 1) == '-');
    }

    /** Returns whether a name belongs to a participant of a mutex or a read-write lock. */
    static boolean isOfLock(String name) {
        return OF_LOCK.matcher(name).matches();
    }

    /**
     * Returns how many of a lock's participants hold it: the first one, or all readers at the head of the queue. A
     * writer that changes to the read lock has two nodes with one number for a moment, and holds the lock with both.
     *
     * @param inOrder all participants of one lock, see {@link QueuePosition#inOrder}
     */
    static int holderCount(List<String> inOrder) {
        int count = 0;
        boolean onlyReaders = true;
        for (String name : inOrder) {
            onlyReaders &= name.contains(READER_LABEL) || name.contains(FOREIGN_READER_LABEL);
            if (count > 0
                    && !onlyReaders
                    && QueuePosition.sequenceOf(name) != QueuePosition.sequenceOf(inOrder.get(0))) {
                break;
            }
            count++;
        }
        return count;
    }

    private static boolean isWriter(String name) {
        return name.contains(WRITER_LABEL) || name.contains(FOREIGN_WRITER_LABEL);
    }

    private static Decision awaitNearest(QueuePosition position, Predicate<String> obstacle, boolean lastAdmits) {
        @Nullable String nearest = position.predecessor(obstacle);
        if (nearest == null) {
            return new Decision.Admit();
        }
        @Nullable String beyond = lastAdmits ? position.nearestBefore(nearest, obstacle) : null;
        return new Decision.Await(nearest, lastAdmits && beyond == null, beyond);
    }

    /**
     * Returns what a participant at this position must do. The own node is
     * {@linkplain QueuePosition#present() present}.
     */
    Decision decide(QueuePosition position);

    /** The decision for one participant. */
    sealed interface Decision {
        /** Admit the participant. */
        record Admit() implements Decision {}

        /**
         * Decide again when the node of another participant is deleted.
         *
         * @param name the node to watch
         * @param last whether the end of this node admits the participant without another list. That is so if no other
         *     participant is in the way
         * @param secondPredecessor the participant before that node; null if its end does not matter. When it is
         *     deleted, the participant lists the children in advance
         */
        record Await(String name, boolean last, @Nullable String secondPredecessor) implements Decision {}

        /** Decide again when the children have changed. */
        record AwaitChange() implements Decision {}
    }
}
