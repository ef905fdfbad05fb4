package dev.baton.recipes.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Counts the instances that have seen a version during its rollout. An instance that has vanished still counts, as
 * failed if it had reported a failure, and otherwise as not having applied the version. This way, a version that kills
 * its instances cannot succeed. An instance that returns with the same id counts normally again. Not thread-safe.
 */
final class RolloutProgress {
    private final String path;
    private final SortedMap<String, Acknowledgement> last = new TreeMap<>();

    /**
     * The counts for an audience.
     *
     * @param audience the number of its instances, including those that have vanished
     * @param applied the number of live instances that have applied the version
     * @param failed the number of instances that have failed to apply it
     * @param vanished the sorted ids of the instances that have vanished
     */
    record Count(int audience, int applied, int failed, List<String> vanished) {
        @Override
        public String toString() {
            if (audience == 0) {
                return "no instance sees the version, and the plan does not set withEmptyAudienceAllowed(true)";
            }
            return applied + " of " + audience + " instances have applied the version"
                    + (failed == 0 ? "" : ", " + failed + " failed")
                    + (vanished.isEmpty() ? "" : ", vanished: " + String.join(", ", vanished));
        }
    }

    /** Creates an empty tally for the configuration at a path. */
    RolloutProgress(String path) {
        this.path = path;
    }

    /** Counts an audience, using both the current acknowledgements and earlier ones. */
    Count count(Audience audience, Acknowledgements current) {
        Set<String> present = new HashSet<>();
        for (Acknowledgement one : current.all()) {
            present.add(one.instance().id());
            last.put(one.instance().id(), one);
        }
        int size = 0;
        int applied = 0;
        int failed = 0;
        List<String> vanished = new ArrayList<>();
        for (Acknowledgement one : last.values()) {
            if (!audience.includes(path, one.instance())) {
                continue;
            }
            size++;
            boolean isPresent = present.contains(one.instance().id());
            if (!isPresent) {
                vanished.add(one.instance().id());
            }
            if (one.number() == current.number()) {
                applied += one.applied() && isPresent ? 1 : 0;
                failed += one.applied() ? 0 : 1;
            }
        }
        return new Count(size, applied, failed, List.copyOf(vanished));
    }
}
