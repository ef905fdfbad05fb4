package dev.baton.integration.wire;

import dev.baton.testing.harness.ServerUnderTest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Reads the reply to {@code mntr}, and knows which metrics of Apache ZooKeeper have no meaning in Baton. */
final class Metrics {
    /**
     * Matches the key of a summary metric, which has a prefix such as {@code zk_avg_} or {@code zk_p99_}. Some plain
     * metrics match too.
     */
    private static final Pattern SUMMARY = Pattern.compile("zk_(avg|min|max|cnt|sum|p50|p95|p99|p999)_(.+)");

    private static final Set<String> PLAIN_NAMES =
            Set.of("latency", "proposal_size", "client_response_size", "file_descriptor_count");

    /** The summaries that Baton must have. */
    private static final List<String> SUMMARIES = List.of(
            "fsynctime",
            "snapshottime",
            "election_time",
            "unavailable_time",
            "leader_unavailable_time",
            "follower_sync_time",
            "observer_sync_time",
            "proposal_latency",
            "dbinittime",
            "startup_snap_load_time",
            "startup_txns_loaded",
            "startup_txns_load_time",
            "node_created_watch_count",
            "node_deleted_watch_count",
            "node_changed_watch_count",
            "node_children_watch_count",
            "readlatency",
            "updatelatency",
            "quorum_ack_latency",
            "propagation_latency",
            "commit_propagation_latency");

    /** Name fragments of the metrics for components that only Apache ZooKeeper has. */
    private static final Pattern ONLY_APACHE = Pattern.compile("add_dead_watcher|insecure_admin|large_requests"
            + "|non_mtls|outstanding_changes|processor|disloyal_voter|request_commit_queued|throttle"
            + "|restore_|snapshot_(error|rate)|stale_re");

    private Metrics() {}

    /** Returns the values by key. */
    static Map<String, String> of(ServerUnderTest server) {
        Map<String, String> values = new TreeMap<>();
        server.fourLetterWord("mntr").lines().forEach(line -> {
            String[] parts = line.split("\t", 2);
            values.put(parts[0], parts.length > 1 ? parts[1] : "");
        });
        return values;
    }

    /** Returns the Apache ZooKeeper metrics that Baton lacks although they would apply to it. */
    static SortedSet<String> missing(Map<String, String> apache, Map<String, String> baton) {
        SortedSet<String> missing = new TreeSet<>(apache.keySet());
        missing.removeAll(baton.keySet());
        missing.removeIf(key -> ONLY_APACHE.matcher(key).find() || isOtherSummary(key));
        return missing;
    }

    private static boolean isOtherSummary(String key) {
        var summary = SUMMARY.matcher(key);
        return summary.matches() && !PLAIN_NAMES.contains(summary.group(2)) && !SUMMARIES.contains(summary.group(2));
    }
}
