package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member, as a probe has found it.
 *
 * @param member null if the configuration does not name this server
 * @param answer the lines of {@code srvr}; empty if the server did not answer
 * @param problem why the server does not serve clients, or not well; otherwise null
 * @param metrics the metrics of its admin HTTP; empty if it does not answer
 * @param admin its admin HTTP, or null if it does not answer
 */
public record MemberState(
        ServerAddress address,
        @Nullable Member member,
        Map<String, String> answer,
        @Nullable String problem,
        Map<String, @Nullable Object> metrics,
        @Nullable AdminClient admin) {
    /** Explains {@link #isSeparate} to the operator. The address of the server comes first. */
    public static final String SEPARATE =
            "serves alone. Its clients change data that the other servers do not have. Stop it,"
                    + " and correct the server entries in its zoo.cfg.";

    /** Explains {@link #isDiskFull} to the operator. The address of the server comes first. */
    public static final String DISK_FULL = "has less than 1 GiB left on a disk. It stops when the log cannot grow.";

    /** Explains {@link #isDiskSlow} to the operator. The address of the server comes first. */
    public static final String DISK_SLOW =
            "has a slow disk. Clients wait for it while too few other members serve. See 'Slow writes' in the runbook.";

    /** The line of {@code srvr} with the members without which no leader can be elected. */
    static final String NEEDED = "Needed members";

    private static final double SYNC_SLOW_MILLIS = 1000;
    private static final long COUNTER = 0xffff_ffffL;
    private static final double DISK_LOW_BYTES = 1 << 30;

    /** Returns {@code leader}, {@code follower}, {@code observer} or {@code standalone}, or null. */
    public @Nullable String role() {
        return answer.get("Mode");
    }

    /** Returns whether the member serves clients, and belongs to a quorum unless it is a standalone server. */
    public boolean isServing() {
        return role() != null && !isReadOnly();
    }

    /** Returns whether the server has answered, with or without a quorum. */
    public boolean isAnswering() {
        return !answer.isEmpty() || isWithoutQuorum();
    }

    /** Returns whether the member has no quorum. It can still answer reads. */
    public boolean isWithoutQuorum() {
        return isReadOnly() || problem != null && problem.contains("not currently serving");
    }

    /**
     * Returns the numbers of the members without which this one cannot elect a leader, separated by spaces, or null. Other
     * members have lost data, and only these can have all acknowledged transactions.
     */
    public @Nullable String neededMembers() {
        return answer.get(NEEDED);
    }

    private boolean isReadOnly() {
        return "read-only".equals(role());
    }

    /** Returns whether the server accepts clients, but creates no sessions for them in time. */
    public boolean isBlocked() {
        return isServing() && problem != null;
    }

    public boolean isLeader() {
        return "leader".equals(role());
    }

    /** Returns the leader, or a standalone server if none leads. */
    public static Optional<MemberState> findLeader(List<MemberState> members) {
        return members.stream()
                .filter(MemberState::isLeader)
                .findFirst()
                .or(() -> members.stream().filter(MemberState::isStandalone).findFirst());
    }

    /** Returns whether the server serves clients without an ensemble. */
    public boolean isStandalone() {
        return "standalone".equals(role());
    }

    /**
     * Returns whether the server serves alone although it is one of several servers. Its clients then change data that
     * the other servers do not have.
     */
    public boolean isSeparate(List<MemberState> all) {
        return isStandalone() && all.size() > 1;
    }

    /** Returns the last transaction that the member has applied, or -1. */
    public long zxid() {
        String zxid = answer.get("Zxid");
        return zxid == null ? -1 : Long.parseUnsignedLong(zxid.replaceFirst("^0x", ""), 16);
    }

    /** Returns whether the member is the server at an address, which can have another name for the same host. */
    public boolean isAt(ServerAddress server) {
        return address.equals(server)
                || address.port() == server.port()
                        && EnsembleProbe.machineOf(address).equals(EnsembleProbe.machineOf(server));
    }

    /** Returns how many transactions the member is behind, or -1 if the distance is not known. */
    public long lag(MemberState leader) {
        if (zxid() < 0 || leader.zxid() < 0 || zxid() >>> 32 != leader.zxid() >>> 32) {
            return -1;
        }
        return Math.max(0, (leader.zxid() & COUNTER) - (zxid() & COUNTER));
    }

    /** Returns the name and the version of the server, or null. */
    public @Nullable String version() {
        String version = answer.get("Zookeeper version");
        if (version == null) {
            return null;
        }
        int baton = version.indexOf("-baton-");
        String rest = baton < 0 ? version : version.substring(baton + "-baton-".length());
        String number = rest.replaceFirst(baton < 0 ? "[-,].*" : ",.*", "");
        return (baton < 0 ? "zookeeper " : "baton ") + number;
    }

    /** Returns the free bytes of the disk with the least space for data or log, or null. */
    public @Nullable Double diskFreeBytes() {
        Double data = metric("baton_disk_free_bytes{dir=\"dataDir\"}");
        Double log = metric("baton_disk_free_bytes{dir=\"dataLogDir\"}");
        return data == null || log == null ? log : (Double) Math.min(data, log);
    }

    /** Returns whether the member will soon stop because a disk is full. */
    public boolean isDiskFull() {
        Double free = diskFreeBytes();
        return free != null && free < DISK_LOW_BYTES;
    }

    /** Returns the time that 99 of 100 syncs of the log do not exceed, or null. */
    public @Nullable Double syncMillis() {
        return metric("fsynctime{quantile=\"0.99\"}");
    }

    /** Returns whether some writes of the member to its disk take a second or more. */
    public boolean isDiskSlow() {
        Double millis = syncMillis();
        return millis != null && millis >= SYNC_SLOW_MILLIS;
    }

    /** Returns a metric as a number, or null. */
    public @Nullable Double metric(String name) {
        return metrics.get(name) instanceof Number number ? (Double) number.doubleValue() : null;
    }
}
