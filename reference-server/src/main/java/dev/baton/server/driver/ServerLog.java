package dev.baton.server.driver;

import dev.baton.server.auth.RemoteClient;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.Severity;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs server events, one line each. Lines about clients are rate-limited to keep the log readable. Lines about the
 * ensemble are rare and important, and are never limited.
 */
final class ServerLog implements ServerEvents {
    private static final Logger LOG = LoggerFactory.getLogger(ServerLog.class);

    /** Separate, so that its warning can stay enabled when the others are not. */
    private static final Logger HEAP_LOG = LoggerFactory.getLogger("dev.baton.server.heap");

    private static final int LINES_PER_SECOND = 20;
    private static final int TEXT_CHARS_MAX = 2_048;
    private static final long SECONDS_PER_MINUTE = 60;
    private static final long SECONDS_PER_HOUR = 3_600;
    private static final long SECONDS_PER_DAY = 86_400;

    private final LogRateLimiter limit = new LogRateLimiter(LINES_PER_SECOND);
    private final LogRateLimiter slowWrites = new LogRateLimiter(1);
    private final LogRateLimiter slowSyncs = new LogRateLimiter(1);

    /** Returns whether one more line about a client may be written now. */
    private boolean mayWrite() {
        if (!limit.tryPass()) {
            return false;
        }
        long suppressed = limit.takeSuppressed();
        if (suppressed > 0) {
            LOG.info("log lines suppressed count={}", suppressed);
        }
        return true;
    }

    @Override
    public void sessionOpened(long sessionId, int timeoutMillis, RemoteClient client) {
        if (LOG.isDebugEnabled() && mayWrite()) {
            LOG.debug("session opened id={} timeoutMillis={} client={}", hex(sessionId), timeoutMillis, client);
        }
    }

    @Override
    public void sessionResumed(long sessionId, int timeoutMillis, RemoteClient client) {
        if (LOG.isDebugEnabled() && mayWrite()) {
            LOG.debug("session resumed id={} timeoutMillis={} client={}", hex(sessionId), timeoutMillis, client);
        }
    }

    @Override
    public void sessionUpgraded(long sessionId, int timeoutMillis) {
        if (LOG.isDebugEnabled() && mayWrite()) {
            LOG.debug("local session upgraded id={} timeoutMillis={}", hex(sessionId), timeoutMillis);
        }
    }

    @Override
    public void sessionEnded(long sessionId, boolean expired, int ephemeralCount, long zxid, String client) {
        // Log an expired session at INFO level. An expiry indicates a problem, and the runbook relies on these lines to
        // find its cause.
        if ((expired ? LOG.isInfoEnabled() : LOG.isDebugEnabled()) && mayWrite()) {
            LogMethod level = expired ? LOG::info : LOG::debug;
            level.log(
                    "session ended id={} reason={} ephemerals={} zxid={} client={}",
                    hex(sessionId),
                    expired ? "expired" : "closed",
                    ephemeralCount,
                    hex(zxid),
                    client);
        }
    }

    @Override
    public void resumeRefused(long sessionId, boolean known, RemoteClient client) {
        if (mayWrite()) {
            LOG.info(
                    "session resume refused id={} reason={} client={}",
                    hex(sessionId),
                    known ? "wrong-password" : "unknown",
                    client);
        }
    }

    @Override
    public void authenticationFailed(long sessionId, RemoteClient client, String scheme, String user) {
        if (mayWrite()) {
            LOG.info(
                    "authentication failed client={} scheme={} user={} session={}",
                    client,
                    excerpt(scheme),
                    excerpt(user),
                    hex(sessionId));
        }
    }

    @Override
    public void snapshotBegun(long zxid) {
        if (mayWrite()) {
            LOG.info("snapshot begun zxid={}", hex(zxid));
        }
    }

    @Override
    public void snapshotEnded(long zxid, boolean ok) {
        if (mayWrite()) {
            LogMethod level = ok ? LOG::info : LOG::warn;
            level.log("snapshot ended zxid={} ok={}", hex(zxid), ok);
        }
    }

    @Override
    public void snapshotOvertaken(long zxid, String receiver) {
        LOG.warn(
                "snapshot cancelled zxid={} receiver={} cause=clients changed too much data during the"
                        + " snapshot; the server will retry, and a larger heap (-Xmx) allows more changes",
                hex(zxid),
                receiver);
    }

    @Override
    public void reaped(int nodeCount) {
        if (mayWrite()) {
            LOG.info("containers and expired znodes removed count={}", nodeCount);
        }
    }

    @Override
    public void quotaExceeded(String quotaPath, boolean refused) {
        if (mayWrite()) {
            LOG.warn("quota exceeded path={} refused={}", excerpt(quotaPath), refused);
        }
    }

    @Override
    public void roleChanged(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
        LOG.info("role role={} phase={} leader={} epoch={} reason={}", role, phase, leader, epoch, reason);
    }

    @Override
    public void serving(ServerMode mode, long leader, long zxid) {
        LOG.info("serving mode={} leader={} zxid={}", mode.name().toLowerCase(Locale.ROOT), leader, hex(zxid));
    }

    @Override
    public void leaderMoveEnded(long to, @Nullable String problem) {
        if (problem == null) {
            LOG.info("leader moved to={}", to);
        } else {
            LOG.warn("leader not moved to={} reason={}", to, problem);
        }
    }

    @Override
    public void digestMismatch(long zxid, long expected, long actual) {
        if (mayWrite()) {
            LOG.warn(
                    "the tree differs from the leader's zxid={} expected={} actual={}",
                    hex(zxid),
                    hex(expected),
                    hex(actual));
        }
    }

    @Override
    public void memberLost(long member, String address, String reason, @Nullable Quorum quorum) {
        LOG.warn(
                "{}={} address={} reason={}{}",
                quorum == null ? "connection to leader lost leader" : "member lost member",
                member,
                address,
                word(reason),
                text(quorum));
    }

    @Override
    public void memberReturned(
            long member,
            String address,
            long lostMillis,
            @Nullable Synchronization synchronization,
            @Nullable Quorum quorum) {
        LOG.info(
                "{}={} address={} lost={}{}{}",
                quorum == null ? "leader is responding again leader" : "member returned member",
                member,
                address,
                seconds(lostMillis),
                synchronization == null
                        ? ""
                        : " behind=" + synchronization.missingCount() + " sync=" + synchronization.action()
                                + " seconds=" + seconds(synchronization.millis()),
                text(quorum));
    }

    @Override
    public void memberJoining(long member, String address) {
        LOG.info("member joining member={} address={}", member, address);
    }

    @Override
    public void memberJoined(long member, String address) {
        LOG.info("member joined member={} address={}", member, address);
    }

    private static String text(@Nullable Quorum quorum) {
        return quorum == null ? "" : " quorum=" + quorum.present() + "/" + quorum.voters() + " spare=" + quorum.spare();
    }

    /** Replaces spaces with hyphens, so that log parsers can split the line on spaces. */
    private static String word(String text) {
        return text.replace(' ', '-');
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f", millis / 1000.0);
    }

    /**
     * Logs a missing leader: as a warning while the other members may still be starting, and as an error afterwards.
     */
    @Override
    public void noLeader(NoLeader state) {
        LogMethod level = state.isStartup() ? LOG::warn : LOG::error;
        level.log(
                "no {} reachable={} unreachable={} clients={} seconds={}",
                state.quorum() ? "leader" : "quorum",
                state.reachable(),
                state.unreachable().entrySet().stream()
                        .map(member -> member.getKey() + " " + member.getValue())
                        .toList(),
                state.readOnly() ? "read-only" : "disconnected",
                seconds(state.millis()));
    }

    /** Logs at most one slow write per second, since a single disk stall delays many writes. */
    @Override
    public void slowWrite(SlowWrite write) {
        if (!slowWrites.tryPass()) {
            return;
        }
        LOG.warn(
                "slow write op={} path={} session={} total={} queue={} leader={} log={} quorum={} behind={} more={}",
                write.op(),
                printable(write.path()),
                hex(write.sessionId()),
                write.totalMillis(),
                write.queueMillis(),
                write.leaderMillis(),
                write.logMillis(),
                write.quorumMillis(),
                write.behind(),
                slowWrites.takeSuppressed());
    }

    @Override
    public void storageStalled(long millis) {
        LOG.warn("the transaction log disk is not responding millis={}", millis);
    }

    @Override
    public void slowSync(String directory, long millis, long count) {
        if (slowSyncs.tryPass()) {
            LOG.warn("slow sync millis={} dir={} count={}", millis, directory, count);
        }
    }

    @Override
    public void diskSpace(String directory, int freePercent, boolean low, long fullInSeconds) {
        if (low) {
            LOG.warn("disk free={}% dir={} full-in={}", freePercent, directory, duration(fullInSeconds));
        } else {
            LOG.info("disk has enough space again free={}% dir={}", freePercent, directory);
        }
    }

    private static String duration(long seconds) {
        if (seconds < 0) {
            return "never";
        }
        if (seconds >= SECONDS_PER_DAY) {
            return seconds / SECONDS_PER_DAY + "d";
        }
        return seconds >= SECONDS_PER_HOUR ? seconds / SECONDS_PER_HOUR + "h" : seconds / SECONDS_PER_MINUTE + "m";
    }

    @Override
    public void certificateExpires(String file, long days) {
        if (days < 0) {
            LOG.error("certificate has expired file={}", file);
        } else {
            LOG.warn("certificate expires in={}d file={}", days, file);
        }
    }

    @Override
    public void duplicateMember(long member, String address) {
        LOG.error("two servers have the same ID, check their myid files member={} address={}", member, address);
    }

    /** Sanitizes client-supplied text, so that it cannot forge a log line. */
    static String printable(String text) {
        return text.replaceAll("[\\p{Cntrl}\\p{Cf}\\x{80}-\\x{9f}\\x{2028}\\x{2029}]", "?");
    }

    /** Sanitizes and truncates client-supplied text, which can be as long as a request. */
    private static String excerpt(String text) {
        return printable(text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "...");
    }

    @Override
    public void limitReached(long sessionId, @Nullable RemoteClient client, String problem) {
        if (mayWrite()) {
            LOG.warn(
                    "client limit reached session={} client={} problem={}",
                    hex(sessionId),
                    client == null ? "-" : client,
                    excerpt(problem));
        }
    }

    @Override
    public void heapTooSmall(String advice) {
        HEAP_LOG.warn("heap too small advice={} Increase the heap (-Xmx) of all members, or delete znodes.", advice);
    }

    @Override
    public void requestFailed(long sessionId, RuntimeException cause) {
        if (mayWrite()) {
            LOG.error("request refused reason=defect session={}", hex(sessionId), cause);
        }
    }

    /** Logs a quorum protocol problem. The state machine repeats a warning or an error at most once a minute. */
    @Override
    public void ensembleProblem(Severity severity, String text) {
        switch (severity) {
            case ERROR -> LOG.error("ensemble problem={}", text);
            case WARN -> LOG.warn("ensemble problem={}", text);
            case INFO -> {
                if (mayWrite()) {
                    LOG.info("ensemble event={}", text);
                }
            }
        }
    }

    private static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }

    /** Stands in for {@code Logger.atLevel}, because an embedded server may run with SLF4J 1.7. */
    private interface LogMethod {
        void log(String format, Object... arguments);
    }
}
