package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.Problem;
import dev.baton.server.admin.contract.MemberReport;
import dev.baton.server.health.Condition;
import dev.baton.server.stats.ServerMode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member, as found by a probe.
 *
 * @param member the member's entry, or null if the configuration does not list this server
 * @param report what the server says about itself, or null if it did not respond
 * @param problem why the server is not serving clients or is degraded; otherwise null
 * @param metrics the metrics from its admin HTTP endpoint; empty if that did not respond
 * @param admin a client for its admin HTTP endpoint, or null if that did not respond
 * @param isRelayed whether the response came through an admin port
 */
public record MemberState(
        ServerAddress address,
        @Nullable Member member,
        @Nullable MemberReport report,
        @Nullable Problem problem,
        Map<String, @Nullable Object> metrics,
        @Nullable AdminClient admin,
        boolean isRelayed) {
    private static final long COUNTER = 0xffff_ffffL;
    private static final String BATON = "-baton-";

    /** Returns the state of a server that has sent a response to {@code srvr}. */
    static MemberState of(ServerAddress server, String response) {
        MemberReport report = Srvr.parse(response);
        return report == null ? unreachable(server, Problem.of(response.strip())) : of(server, report, false);
    }

    static MemberState of(ServerAddress server, MemberReport report, boolean isRelayed) {
        String network = report.networkProblem() == null ? "" : ": " + report.networkProblem();
        Problem problem =
                report.mode() == ServerMode.NOT_SERVING ? Problem.of(MemberReport.NOT_SERVING + network) : null;
        return new MemberState(server, null, report, problem, Map.of(), null, isRelayed);
    }

    static MemberState unreachable(ServerAddress server, Problem problem) {
        return new MemberState(server, null, null, problem, Map.of(), null, false);
    }

    MemberState withMember(@Nullable Member entry) {
        return new MemberState(address, entry, report, problem, metrics, admin, isRelayed);
    }

    MemberState withProblem(@Nullable Problem found) {
        return new MemberState(address, member, report, found, metrics, admin, isRelayed);
    }

    MemberState withAdmin(AdminClient client, Map<String, @Nullable Object> values) {
        return new MemberState(address, member, report, problem, values, client, isRelayed);
    }

    /** Returns the server ID, or -1 if the member list does not name this server. */
    public long id() {
        return member == null ? -1 : member.id();
    }

    /** Returns the server ID, or else the address. */
    public String name() {
        return member == null ? address.toString() : Long.toString(member.id());
    }

    /** Returns the server ID, if it is known, and the address, for use in a sentence. */
    public String describe() {
        return (member == null ? "" : "member " + member.id() + " at ") + address;
    }

    /** Returns whether another state describes the same server, perhaps at another address. */
    public boolean isSameServer(MemberState other) {
        return id() == other.id() && (member != null || isAt(other.address));
    }

    boolean hasProblem(Problem.Kind kind) {
        return problem != null && problem.kind() == kind;
    }

    /** Returns whether the server has not responded in time. */
    public boolean hasTimedOut() {
        return hasProblem(Problem.Kind.TIMEOUT);
    }

    /** Returns the number of client connections, or null if that is unknown. */
    public @Nullable Long connections() {
        Long count = report == null ? null : report.connections();
        // A direct query counts its own connection. A relayed one does not use the client port.
        return count == null ? null : (Long) Math.max(0, count - (isRelayed ? 0 : 1));
    }

    /** Returns the name of the member's role, such as {@code follower}, or null if it has none or did not respond. */
    public @Nullable String role() {
        return report == null || is(ServerMode.NOT_SERVING)
                ? null
                : report.mode().label();
    }

    boolean hasModeOf(MemberState other) {
        return report != null && other.is(report.mode());
    }

    private boolean is(ServerMode mode) {
        return report != null && report.mode() == mode;
    }

    /** Returns whether the member is serving clients, either as part of a quorum or as a standalone server. */
    public boolean isServing() {
        return isAnswering() && !isWithoutQuorum();
    }

    /** Returns whether the server has responded, with or without a quorum. */
    public boolean isAnswering() {
        return report != null;
    }

    /** Returns whether the member has no quorum. It may still be serving reads. */
    public boolean isWithoutQuorum() {
        return isReadOnly() || is(ServerMode.NOT_SERVING);
    }

    /** Returns {@link MemberReport#waiting}, or null if the member is not deliberately waiting. */
    public @Nullable String waiting() {
        return report == null ? null : report.waiting();
    }

    /** Returns {@link MemberReport#dataProblem}, or null if the member's data is not known to differ. */
    public @Nullable String dataProblem() {
        return report == null ? null : report.dataProblem();
    }

    /** Returns {@link MemberReport#networkProblem}, or null if no connections to other members are known to fail. */
    public @Nullable String networkProblem() {
        return report == null ? null : report.networkProblem();
    }

    /** Returns the condition to show if there is room for only one, or null if the member reports no fault. */
    public @Nullable Condition mainCondition() {
        return Condition.all().stream()
                .filter(this::has)
                .filter(condition -> condition != Condition.NO_CLIENTS)
                // A slow disk is often a passing matter.
                .min(Comparator.comparing(Condition.DISK_SLOW::equals))
                .orElse(null);
    }

    /** Returns whether the member has found its leader and is still catching up. */
    public boolean isCatchingUp() {
        return report != null && report.catchingUp();
    }

    /** Returns whether the member has no quorum, but answers reads. */
    public boolean isReadOnly() {
        return is(ServerMode.READ_ONLY);
    }

    /** Returns why a member is not serving clients, as a clause for use in a sentence. */
    public String reasonForAbsence() {
        if (!isWithoutQuorum()) {
            return String.valueOf(problem);
        }
        if (networkProblem() != null) {
            return "it has no leader, and " + networkProblem();
        }
        // A member leaves the ensemble when its disk hangs, and then has no leader either.
        return has(Condition.DISK_SLOW)
                ? "it has no leader, and its disk is slow or not responding"
                : "it has no leader";
    }

    /** Returns whether the server accepts connections but fails to create sessions in time. */
    public boolean isBlocked() {
        return isServing() && problem != null;
    }

    public boolean isLeader() {
        return is(ServerMode.LEADER);
    }

    boolean isObserver() {
        return is(ServerMode.OBSERVER);
    }

    /** Returns the leader, or a standalone server if there is no leader. */
    public static Optional<MemberState> findLeader(List<MemberState> members) {
        return members.stream()
                .filter(MemberState::isLeader)
                .findFirst()
                .or(() -> members.stream().filter(MemberState::isStandalone).findFirst());
    }

    /** Returns whether the server is running in standalone mode. */
    public boolean isStandalone() {
        return is(ServerMode.STANDALONE);
    }

    /**
     * Returns whether the server runs standalone although it is one of several servers. Its clients then change data
     * that the other servers do not have.
     */
    public boolean isSeparate(List<MemberState> all) {
        return isStandalone() && all.size() > 1;
    }

    /** Returns the last transaction that the member has applied, or -1. */
    public long zxid() {
        return report == null ? -1 : report.zxid();
    }

    /** Returns whether this member is the server at an address, which may use a different name for the same host. */
    public boolean isAt(ServerAddress server) {
        return address.port() == server.port() && address.sharesMachineWith(server);
    }

    /** Returns how many transactions the member lags behind the leader, or -1 if that is unknown. */
    public long lag(MemberState leader) {
        if (isServing() && leader.zxid() > 0 && (leader.zxid() & COUNTER) == 0) {
            // Until the first write under a new leader, a member that is in sync still shows the previous epoch.
            return 0;
        }
        if (zxid() < 0 || leader.zxid() < 0 || zxid() >>> 32 != leader.zxid() >>> 32) {
            return -1;
        }
        return Math.max(0, (leader.zxid() & COUNTER) - (zxid() & COUNTER));
    }

    /** Returns whether the server is known to run Apache ZooKeeper. */
    public boolean isApache() {
        return report != null && report.version() != null && !report.version().contains(BATON);
    }

    /** Returns the name and the version of the server, or null. */
    public @Nullable String version() {
        String text = report == null ? null : report.version();
        if (text == null) {
            return null;
        }
        return isApache()
                ? "zookeeper " + text.replaceFirst("[-,].*", "")
                : "baton "
                        + text.substring(text.indexOf(BATON) + BATON.length()).replaceFirst(",.*", "");
    }

    /** Returns the free bytes on the data disk or the log disk, whichever has less, or null. */
    public @Nullable Double diskFreeBytes() {
        Double data = metric("baton_disk_free_bytes{dir=\"dataDir\"}");
        Double log = metric("baton_disk_free_bytes{dir=\"dataLogDir\"}");
        return data == null || log == null ? log : (Double) Math.min(data, log);
    }

    /** Returns the heap in use, including garbage, or null. */
    public @Nullable Double heapBytes() {
        return metric("jvm_memory_bytes_used{area=\"heap\"}");
    }

    /** Returns the maximum heap, or null. */
    public @Nullable Double heapBytesMax() {
        return metric("jvm_memory_bytes_max{area=\"heap\"}");
    }

    /** Returns whether the member still has its role, but has lost contact with its leader or with a quorum. */
    public boolean isOutOfContact() {
        return has(Condition.NO_CONTACT);
    }

    /** Returns whether the member is a leader that accepts no client connections ({@code leaderServes=no}). */
    public boolean refusesClients() {
        return has(Condition.NO_CLIENTS);
    }

    /** Returns whether the member reports a condition. */
    public boolean has(Condition condition) {
        return report != null && report.conditions().contains(condition);
    }

    /** Returns the conditions that the member reports, or null if they are unknown, as for Apache ZooKeeper. */
    public @Nullable Set<Condition> conditions() {
        return report == null || report.conditions().isEmpty() && (version() == null || isApache())
                ? null
                : new TreeSet<>(report.conditions());
    }

    /** Returns the 99th percentile of the log's fsync latency, or null. */
    public @Nullable Double syncMillis() {
        return metric("fsynctime{quantile=\"0.99\"}");
    }

    /** Returns a metric as a number, or null. */
    public @Nullable Double metric(String name) {
        return metrics.get(name) instanceof Number number ? (Double) number.doubleValue() : null;
    }
}
