package dev.baton.server.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.baton.data.WatchEventType;
import dev.baton.server.admin.contract.MemberReport;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.stats.Counter;
import dev.baton.server.stats.Counters;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.MemberStats;
import dev.baton.server.stats.MemberStatus;
import dev.baton.server.stats.MemberTimes;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.stats.ServerStats;
import dev.baton.server.stats.Sizes;
import dev.baton.server.stats.StageTimes;
import dev.baton.server.stats.Summaries;
import dev.baton.server.stats.Summary;
import dev.baton.server.storage.StartTimes;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Collects the server's metrics for {@code monitor}, {@code mntr} and Prometheus. Their names and meanings match Apache
 * ZooKeeper's. Metrics for components that only Apache ZooKeeper has are omitted; {@code docs/reference/metrics.md}
 * lists them.
 */
final class Monitor {
    private static final Map<WatchEventType, String> WATCH_COUNTS = new TreeMap<>(Map.of(
            WatchEventType.NODE_CREATED, "node_created_watch_count",
            WatchEventType.NODE_DELETED, "node_deleted_watch_count",
            WatchEventType.NODE_DATA_CHANGED, "node_changed_watch_count",
            WatchEventType.NODE_CHILDREN_CHANGED, "node_children_watch_count"));

    private Monitor() {}

    /**
     * A snapshot of the metrics.
     *
     * @param serving whether the server is serving clients
     * @param state the metrics that {@code mntr} lists first
     * @param durations the metrics that {@code mntr} lists last
     * @param own the metrics that Apache ZooKeeper does not have, or that {@code mntr} does not list
     */
    record Report(boolean serving, List<Metric> state, List<Metric> durations, List<Metric> own) {
        /** Returns the metrics that {@code mntr} lists. May be slow, because it counts the open files. */
        List<Metric> listed() {
            List<Metric> all = new ArrayList<>(state);
            if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
                all.add(Metric.gauge("open_file_descriptor_count", unix.getOpenFileDescriptorCount()));
                all.add(Metric.gauge("max_file_descriptor_count", unix.getMaxFileDescriptorCount()));
            }
            all.addAll(durations);
            return all;
        }

        /** Returns all metrics, including the process metrics. May be slow. */
        List<Metric> all() {
            List<Metric> all = listed();
            all.addAll(own);
            all.addAll(ProcessMetrics.read());
            return all;
        }
    }

    static Report report(AdminContext context) {
        ServerView view = context.view();
        EnsembleStats ensemble = view.ensemble();
        ServerStats stats = view.serverStats();
        List<Metric> state = new ArrayList<>();
        state.add(Metric.text("version", context.info().version()));
        state.add(Metric.text("server_state", context.mode()));
        if (ensemble.mode() != ServerMode.STANDALONE) {
            addMember(state, ensemble, view.member());
        }
        if (ensemble.mode() == ServerMode.LEADER) {
            addLeader(state, ensemble, view.member(), stats.proposalBytes());
        } else if (view.member().syncedObserverCount() > 0) {
            state.add(Metric.gauge("synced_observers", view.member().syncedObserverCount()));
        }
        addExchange(state, view.member());
        addState(state, stats, view.globalSessionCount());
        addRequests(state, stats, ensemble.mode() == ServerMode.LEADER);
        addConnections(state, context.info().connectionTotals(), stats.counters());
        return new Report(context.isServing(), state, durations(context), own(context));
    }

    private static void addMember(List<Metric> out, EnsembleStats ensemble, MemberStats member) {
        String role = switch (ensemble.mode()) {
            case LEADER -> "leading - broadcast";
            case FOLLOWER -> "following - broadcast";
            case OBSERVER -> "observing - broadcast";
            case STANDALONE, READ_ONLY, NOT_SERVING -> "looking - election";
        };
        out.add(Metric.text("peer_state", role));
        out.add(Metric.gauge("quorum_size", member.voterCount()));
        out.add(Metric.gauge("leader_id", ensemble.leader()));
        out.add(Metric.gauge("current_epoch", ensemble.epoch()));
    }

    /** Adds the election and replication metrics. Like Apache ZooKeeper, a standalone server reports them too, as 0. */
    private static void addExchange(List<Metric> out, MemberStats member) {
        out.add(Metric.counter("looking_count", member.lookingCount()));
        out.add(Metric.counter("learner_proposal_received_count", member.proposalReceivedCount()));
        out.add(Metric.counter("learner_commit_received_count", member.commitReceivedCount()));
        out.add(Metric.counter("diff_count", member.logSyncCount()));
        out.add(Metric.counter("snap_count", member.snapshotSyncCount()));
        MemberTimes times = member.times();
        out.add(Metric.summary("election_time", times.election()));
        out.add(Metric.summary("unavailable_time", times.unavailable()));
        out.add(Metric.summary("leader_unavailable_time", times.leaderUnavailable()));
        out.add(Metric.summary("follower_sync_time", times.followerSync()));
        out.add(Metric.summary("observer_sync_time", times.observerSync()));
        out.add(Metric.summary("proposal_latency", times.proposal()));
    }

    private static void addLeader(List<Metric> out, EnsembleStats ensemble, MemberStats member, Sizes proposals) {
        out.add(Metric.gauge("learners", ensemble.followerCount() + ensemble.observerCount()));
        out.add(Metric.gauge("followers", ensemble.followerCount()));
        out.add(Metric.gauge("synced_followers", ensemble.syncedFollowerCount()));
        out.add(Metric.gauge("synced_non_voting_followers", member.syncedNonVoterCount()));
        out.add(Metric.gauge("observers", ensemble.observerCount()));
        out.add(Metric.gauge("synced_observers", member.syncedObserverCount()));
        out.add(Metric.gauge("pending_syncs", member.pendingSyncCount()));
        out.add(Metric.gauge("leader_uptime", member.leadingMillis()));
        addSizes(out, "proposal_size", proposals);
    }

    private static void addState(List<Metric> out, ServerStats stats, int globalSessions) {
        out.add(Metric.gauge("uptime", stats.uptimeMillis()));
        out.add(Metric.gauge("znode_count", znodeCount(stats)));
        out.add(Metric.gauge("ephemerals_count", stats.ephemeralCount()));
        // Apache ZooKeeper counts the path of the root twice.
        out.add(Metric.gauge("approximate_data_size", stats.approximateDataBytes() + 1));
        out.add(Metric.gauge("watch_count", stats.watchCount()));
        out.add(Metric.gauge("global_sessions", globalSessions));
        out.add(Metric.gauge("local_sessions", stats.localSessionCount()));
        out.add(Metric.gauge("num_alive_connections", stats.connectionCount()));
        out.add(Metric.gauge("outstanding_requests", stats.outstandingCount()));
    }

    /** Returns the number of znodes as Apache ZooKeeper reports it, which counts the root twice. */
    static int znodeCount(ServerStats stats) {
        return stats.nodeCount() + 1;
    }

    private static void addRequests(List<Metric> out, ServerStats stats, boolean leads) {
        Counters counters = stats.counters();
        out.add(Metric.gauge("avg_latency", TextFormat.mean(stats.latency().avgMillis())));
        out.add(Metric.gauge("min_latency", stats.latency().minMillis()));
        out.add(Metric.gauge("max_latency", stats.latency().maxMillis()));
        out.add(Metric.gauge("packets_sent", stats.sentCount()));
        out.add(Metric.gauge("packets_received", stats.receivedCount()));
        out.add(Metric.counter("response_bytes", counters.get(Counter.REPLY_BYTES)));
        addSizes(out, "client_response_size", stats.replyBytes());
        out.add(Metric.counter("watch_bytes", counters.get(Counter.WATCH_EVENT_BYTES)));
        // Proposals and commits are reported only by the leader of an ensemble.
        out.add(Metric.counter("proposal_count", leads ? counters.get(Counter.PROPOSALS) : 0));
        out.add(Metric.counter("commit_count", leads ? counters.get(Counter.COMMITS) : 0));
        out.add(Metric.gauge("auth_failed_count", counters.get(Counter.AUTH_FAILURES)));
        out.add(Metric.counter("ensemble_auth_success", counters.get(Counter.ENSEMBLE_NAMED)));
        out.add(Metric.counter("ensemble_auth_fail", counters.get(Counter.ENSEMBLE_REFUSED)));
        out.add(Metric.counter("ensemble_auth_skip", counters.get(Counter.ENSEMBLE_UNCHECKED)));
        out.add(Metric.counter("digest_mismatches_count", counters.get(Counter.DIGEST_MISMATCHES)));
        // Always 0, because the server exits after an unrecoverable error.
        out.add(Metric.counter("unrecoverable_error_count", 0));
        // Like Apache ZooKeeper by default, this server removes a closed connection's watches immediately.
        out.add(Metric.counter("dead_watchers_queued", 0));
        out.add(Metric.counter("dead_watchers_cleared", 0));
        // Like Apache ZooKeeper with maxResponseCacheSize=0, this server encodes the data for each response.
        out.add(Metric.counter("response_packet_cache_hits", 0));
        out.add(Metric.counter("response_packet_cache_misses", 0));
        out.add(Metric.counter("response_packet_get_children_cache_hits", counters.get(Counter.LIST_HITS)));
        out.add(Metric.counter("response_packet_get_children_cache_misses", counters.get(Counter.LIST_MISSES)));
    }

    private static void addConnections(List<Metric> out, ConnectionTotals totals, Counters counters) {
        out.add(Metric.counter("bytes_received_count", totals.receivedBytes()));
        out.add(Metric.counter("connection_request_count", counters.get(Counter.SESSION_REQUESTS)));
        out.add(Metric.counter("connection_revalidate_count", counters.get(Counter.RESUME_REQUESTS)));
        out.add(Metric.counter("revalidate_count", counters.get(Counter.REVALIDATIONS)));
        out.add(Metric.counter("connection_rejected", totals.rejectedCount()));
        out.add(Metric.counter("connection_drop_count", totals.droppedCount()));
        out.add(Metric.gauge("connection_drop_probability", 0.0));
        out.add(Metric.counter("cnxn_closed_without_zk_server_running", counters.get(Counter.NOT_SERVED)));
        out.add(Metric.counter("sessionless_connections_expired", totals.silentCount()));
        out.add(Metric.counter("stale_sessions_expired", counters.get(Counter.EXPIRED_SESSIONS)));
        out.add(Metric.gauge("outstanding_tls_handshake", totals.handshakeCount()));
        out.add(Metric.counter("tls_handshake_exceeded", totals.handshakeRefusedCount()));
        out.add(Metric.counter("unsuccessful_handshake", totals.handshakeFailedCount()));
    }

    private static void addSizes(List<Metric> out, String name, Sizes sizes) {
        out.add(Metric.gauge("last_" + name, sizes.last()));
        out.add(Metric.gauge("min_" + name, sizes.min()));
        out.add(Metric.gauge("max_" + name, sizes.max()));
    }

    private static List<Metric> durations(AdminContext context) {
        Summaries summaries = context.view().summaries();
        StartTimes start = context.info().startTimes();
        List<Metric> out = new ArrayList<>(List.of(
                Metric.summary("fsynctime", context.info().logSyncTimes()),
                Metric.summary("snapshottime", summaries.snapshot()),
                Metric.summary("readlatency", summaries.read()),
                Metric.summary("updatelatency", summaries.update()),
                Metric.summary("propagation_latency", summaries.propagation()),
                Metric.summary("commit_propagation_latency", summaries.commitPropagation()),
                Metric.summary("quorum_ack_latency", summaries.quorumAck()),
                Metric.summary("dbinittime", Summary.of(start.totalMillis())),
                Metric.summary("startup_snap_load_time", Summary.of(start.snapshotMillis()))));
        boolean replayed = start.txnCount() > 0;
        out.add(Metric.summary("startup_txns_loaded", replayed ? Summary.of(start.txnCount()) : Summary.NONE));
        out.add(Metric.summary("startup_txns_load_time", replayed ? Summary.of(start.logMillis()) : Summary.NONE));
        WATCH_COUNTS.forEach((type, name) ->
                out.add(Metric.summary(name, summaries.watchers().getOrDefault(type, Summary.NONE))));
        return out;
    }

    private static List<Metric> own(AdminContext context) {
        EnsembleStats ensemble = context.view().ensemble();
        List<Metric> own = new ArrayList<>();
        if (ensemble.mode() != ServerMode.LEADER && context.view().member().syncedObserverCount() == 0) {
            own.add(Metric.gauge("synced_observers", 0));
        }
        own.add(Metric.summary("jvm_pause_time_ms", context.info().pauseTimes()));
        context.view()
                .member()
                .times()
                .acks()
                .forEach((voter, times) ->
                        own.add(Metric.summary("ack_latency", times).labeled("key", Long.toString(voter))));
        own.add(Metric.gauge("baton_info", 1).labeled("version", context.info().version()));
        own.add(Metric.gauge("baton_ready", ensemble.isReady() ? 1 : 0));
        own.add(Metric.gauge("baton_netty_direct_memory_bytes", context.info().directMemoryBytes()));
        own.addAll(HealthCommands.metrics(context.view()));
        own.addAll(LimitCommands.metrics(context.view().limits()));
        own.addAll(TrendCommands.metrics(context.view().trends().last()));
        addStages(own, context.view().writeStages());
        own.add(Metric.counter(
                "baton_snapshots_failed_total", context.info().events().failedSnapshotCount()));
        for (MemberStatus member : context.view().members()) {
            String id = Long.toString(member.id());
            // NaN stands for unknown. Aggregations such as max ignore it, and it equals neither 0 nor 1.
            Boolean reachable = member.reachable();
            own.add(Metric.gauge("baton_member_reachable", reachable == null ? Double.NaN : reachable ? 1.0 : 0.0)
                    .labeled("member", id));
            if (ensemble.mode() == ServerMode.LEADER) {
                double lag = member.lagCount() == MemberStatus.NO_LAG ? Double.NaN : (double) member.lagCount();
                own.add(Metric.gauge("baton_member_lag_transactions", lag).labeled("member", id));
            }
        }
        FileFacts files = context.files();
        if (files.snapshotDirFreeBytes() >= 0) {
            own.add(Metric.gauge("baton_disk_free_bytes", files.snapshotDirFreeBytes())
                    .labeled("dir", "dataDir"));
        }
        if (files.logDirFreeBytes() >= 0) {
            own.add(Metric.gauge("baton_disk_free_bytes", files.logDirFreeBytes())
                    .labeled("dir", "dataLogDir"));
        }
        if (files.certificateExpires() != null) {
            own.add(Metric.gauge(
                    "baton_certificate_expiry_seconds",
                    files.certificateExpires().getEpochSecond() - TimeUnit.MILLISECONDS.toSeconds(files.readMillis())));
        }
        if (files.lastSnapshot() != null) {
            own.add(Metric.gauge(
                    "baton_snapshot_age_seconds",
                    TimeUnit.MILLISECONDS.toSeconds(Math.max(
                            0, files.readMillis() - files.lastSnapshot().wallMillis()))));
        }
        return own;
    }

    private static void addStages(List<Metric> out, StageTimes stages) {
        String name = "baton_write_stage_seconds";
        out.add(Metric.seconds(name, stages.queue()).labeled("stage", "queue"));
        out.add(Metric.seconds(name, stages.leader()).labeled("stage", "leader"));
        out.add(Metric.seconds(name, stages.log()).labeled("stage", "log"));
        out.add(Metric.seconds(name, stages.quorum()).labeled("stage", "quorum"));
    }

    /** Returns the response to {@code mntr}, with one key and value per line. */
    static String text(Report report) {
        if (!report.serving()) {
            return MemberReport.NOT_SERVING + "\n";
        }
        StringBuilder out = new StringBuilder();
        for (Metric metric : report.listed()) {
            if (metric.value() instanceof Summary summary) {
                line(out, "avg_" + metric.name(), TextFormat.mean(summary.avg()));
                line(out, "min_" + metric.name(), summary.min());
                line(out, "max_" + metric.name(), summary.max());
                line(out, "cnt_" + metric.name(), summary.count());
                line(out, "sum_" + metric.name(), summary.sum());
                line(out, "p50_" + metric.name(), summary.p50());
                line(out, "p95_" + metric.name(), summary.p95());
                line(out, "p99_" + metric.name(), summary.p99());
                line(out, "p999_" + metric.name(), summary.p999());
            } else {
                line(out, metric.name(), metric.value());
            }
        }
        return out.toString();
    }

    private static void line(StringBuilder out, String key, Object value) {
        out.append("zk_").append(key).append('\t').append(value).append('\n');
    }

    /** Returns all metrics under their Prometheus names. */
    static JsonObject json(Report report) {
        JsonObject json = new JsonObject();
        for (Metric metric : report.all()) {
            Metric.Label label = metric.label();
            String labels = label == null ? "" : label.name() + "=\"" + label.value() + "\"";
            String inBraces = label == null ? "" : "{" + labels + "}";
            if (metric.value() instanceof Summary summary) {
                PrometheusText.quantiles(summary)
                        .forEach((quantile, value) -> json.with(
                                metric.name() + "{" + labels + (label == null ? "" : ",") + "quantile=\"" + quantile
                                        + "\"}",
                                value));
                json.with(metric.name() + "_count" + inBraces, summary.count());
                json.with(metric.name() + "_sum" + inBraces, summary.sum());
            } else if (metric.value() instanceof Metric.Seconds seconds) {
                json.with(metric.name() + "_count" + inBraces, seconds.micros().count());
                json.with(metric.name() + "_sum" + inBraces, seconds.micros().sum() * Metric.Seconds.PER_MICRO);
            } else if (metric.value() instanceof Metric.Total total) {
                json.with(metric.name() + "_count" + inBraces, total.count());
                json.with(metric.name() + "_sum" + inBraces, total.sum());
            } else {
                json.with(metric.name() + inBraces, metric.value());
            }
        }
        return json;
    }
}
