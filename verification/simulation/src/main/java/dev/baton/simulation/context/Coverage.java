package dev.baton.simulation.context;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** Counts how often each {@link CoveragePoint} was reached, in one run or across many. */
public final class Coverage {
    private final long[] counts = new long[CoveragePoint.values().length];

    /** Records that a coverage point was reached. */
    public void add(CoveragePoint what) {
        counts[what.ordinal()]++;
    }

    public void add(Coverage other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
    }

    public long count(CoveragePoint what) {
        return counts[what.ordinal()];
    }

    /** Returns the points that were never reached. */
    public Set<CoveragePoint> missing() {
        Set<CoveragePoint> missing = EnumSet.noneOf(CoveragePoint.class);
        for (CoveragePoint coveragePoint : CoveragePoint.values()) {
            if (counts[coveragePoint.ordinal()] == 0) {
                missing.add(coveragePoint);
            }
        }
        return missing;
    }

    /** Returns all counts. */
    public Map<CoveragePoint, Long> counts() {
        Map<CoveragePoint, Long> all = new EnumMap<>(CoveragePoint.class);
        for (CoveragePoint coveragePoint : CoveragePoint.values()) {
            all.put(coveragePoint, counts[coveragePoint.ordinal()]);
        }
        return all;
    }

    @Override
    public String toString() {
        return counts().toString();
    }
}
