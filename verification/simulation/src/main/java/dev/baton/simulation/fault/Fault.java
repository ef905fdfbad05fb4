package dev.baton.simulation.fault;

import java.util.ArrayList;
import java.util.List;

/**
 * One fault as data. A schedule of faults can be printed, shrunk and replayed.
 *
 * @param atMillis when the fault begins
 * @param target id of the member or client, {@link #LEADER} for the leader at that time, or 0 if it affects everyone
 * @param other the other end of a link, or 0
 * @param millis how long the fault lasts, or how long a stopped process stays down
 * @param amount the strength of the fault; its meaning depends on the kind
 */
public record Fault(long atMillis, FaultKind kind, int target, int other, long millis, int amount) {
    /** Targets whichever member leads when the fault begins. If there is no leader, the fault has no effect. */
    public static final int LEADER = -1;

    private static final int FIELDS = 6;

    /** Returns the fault in the form that {@link #parse} reads. */
    @Override
    public String toString() {
        return atMillis + ":" + kind + ":" + target + ":" + other + ":" + millis + ":" + amount;
    }

    /** Formats a schedule as a string without spaces. */
    public static String format(List<Fault> faults) {
        return faults.isEmpty()
                ? "none"
                : String.join(",", faults.stream().map(Fault::toString).toList());
    }

    /**
     * Parses a schedule.
     *
     * @throws IllegalArgumentException if the text is not a schedule
     */
    public static List<Fault> parse(String text) {
        List<Fault> faults = new ArrayList<>();
        if (text.equals("none")) {
            return faults;
        }
        for (String word : text.split(",", -1)) {
            String[] fields = word.split(":", -1);
            if (fields.length != FIELDS) {
                throw new IllegalArgumentException("not a fault: " + word);
            }
            faults.add(new Fault(
                    Long.parseLong(fields[0]),
                    FaultKind.valueOf(fields[1]),
                    Integer.parseInt(fields[2]),
                    Integer.parseInt(fields[3]),
                    Long.parseLong(fields[4]),
                    Integer.parseInt(fields[5])));
        }
        return faults;
    }
}
