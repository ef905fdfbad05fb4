package dev.baton.server.admin.contract;

import dev.baton.data.Stat;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code locks}: the ephemeral sequential znodes, grouped by parent.
 *
 * @param participantsLeft how many are left out, because the operator may not read them or because there are too many
 */
public record Locks(List<Lock> locks, int participantsLeft) {
    /** The number of digits that the server appends to the name of a sequential znode. */
    private static final int SEQUENCE_DIGITS = 10;

    /** Orders the names or paths of sequential znodes by their numbers. */
    public static final Comparator<String> BY_SEQUENCE =
            Comparator.comparing(name -> name.substring(name.length() - SEQUENCE_DIGITS));

    /**
     * A parent with its participants in order.
     *
     * @param childrenZxid the last transaction that added or removed a child, or null if that is unknown
     */
    public record Lock(String path, @Nullable String childrenZxid, List<Participant> participants) {}

    /** A participant, whose {@code data} is in Base64, or null if it is not shown. */
    public record Participant(
            String name,
            String sessionId,
            String fencingToken,
            long created,
            @Nullable String data) {
        public static Participant of(String name, Stat stat, byte @Nullable [] data) {
            String session = TextFormat.hex(stat.ephemeralOwner());
            return new Participant(name, session, TextFormat.hex(stat.czxid()), stat.ctime(), TextFormat.base64(data));
        }
    }

    /** Sorts the parents by path, and the participants by number. */
    public static Locks of(Map<String, List<Participant>> byParent, Map<String, String> childrenZxids, int left) {
        Comparator<Participant> order = Comparator.comparing(Participant::name, BY_SEQUENCE);
        List<Lock> locks = new TreeMap<>(byParent)
                .entrySet().stream()
                        .map(queue -> new Lock(
                                queue.getKey(),
                                childrenZxids.get(queue.getKey()),
                                queue.getValue().stream().sorted(order).toList()))
                        .toList();
        return new Locks(locks, left);
    }

    /** Returns whether a name or a path ends in the number of a sequential znode. */
    public static boolean isSequential(String name) {
        int start = name.length() - SEQUENCE_DIGITS;
        return start >= 0 && name.chars().skip(start).allMatch(c -> c >= '0' && c <= '9');
    }
}
