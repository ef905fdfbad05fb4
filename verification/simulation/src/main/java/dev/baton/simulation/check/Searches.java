package dev.baton.simulation.check;

/**
 * Counts the searches for a linearization.
 *
 * @param histories the number of histories that were searched
 * @param undecided the number of searches that gave up, and so have proved nothing
 */
public record Searches(long histories, long undecided) {
    /** The count of a run that has checked no history. */
    public static final Searches NONE = new Searches(0, 0);

    /** At most one in so many searches may give up. */
    public static final int RARE = 1_000;

    /** Returns this count, with one more search. */
    public Searches plus(Linearizability.Outcome outcome) {
        return plus(new Searches(1, outcome == Linearizability.Outcome.UNDECIDED ? 1 : 0));
    }

    /** Returns the sum of both counts. */
    public Searches plus(Searches other) {
        return new Searches(histories + other.histories, undecided + other.undecided);
    }

    /** Returns whether so many searches gave up that the runs are no evidence of linearizability. */
    public boolean gaveUpTooOften() {
        return undecided * RARE > histories;
    }

    @Override
    public String toString() {
        return histories + " histories, " + undecided + " undecided";
    }
}
