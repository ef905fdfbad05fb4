package dev.baton.server.monitoring;

import dev.baton.server.stats.MemberStatus;
import dev.baton.server.stats.StageTimes;
import dev.baton.wire.op.Check;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Breaks the latency of a write down into stages. Each turn of the event loop records how far the log has grown and how
 * far it is durable, so individual writes need no timestamps after they are proposed.
 */
public final class WriteStages {
    /** The latency at which a write counts as slow. */
    private static final long SLOW_NANOS = 1_000_000_000L;

    /** The time at which the transaction log reached a zxid, either by appending it or by making it durable. */
    private record Mark(long zxid, long nanos) {}

    /**
     * A bounded history of when the transaction log reached each zxid, oldest first. There is one for appended entries
     * and one for durable entries.
     */
    private static final class Marks {
        private static final int COUNT_MAX = 4_096;

        private final ArrayDeque<Mark> marks = new ArrayDeque<>();

        void add(long zxid, long nanos) {
            Mark last = marks.peekLast();
            if (last != null && last.zxid() >= zxid) {
                return;
            }
            if (last != null && last.nanos() == nanos) {
                marks.removeLast();
            } else if (marks.size() == COUNT_MAX) {
                marks.removeFirst();
            }
            marks.addLast(new Mark(zxid, nanos));
        }

        /**
         * Returns when the log reached a zxid, or {@code now} if it has not yet. Searches from the newest record, since
         * most writes are answered quickly.
         */
        long reached(long zxid, long now) {
            long found = now;
            Iterator<Mark> latestFirst = marks.descendingIterator();
            while (latestFirst.hasNext()) {
                Mark mark = latestFirst.next();
                if (mark.zxid() < zxid) {
                    break;
                }
                found = mark.nanos();
            }
            return found;
        }
    }

    private final MonitoredServer server;
    private final MemberMonitor monitor;
    private final Marks appended = new Marks();
    private final Marks durable = new Marks();
    private final DurationSummary queueMicros = new DurationSummary();
    private final DurationSummary leaderMicros = new DurationSummary();
    private final DurationSummary logMicros = new DurationSummary();
    private final DurationSummary quorumMicros = new DurationSummary();

    /**
     * The members that have not acknowledged the latest transactions, cached for the current turn of the event loop.
     */
    private List<Long> behind = List.of();

    private long behindNanos = Long.MIN_VALUE;

    WriteStages(MonitoredServer server, MemberMonitor monitor) {
        this.server = server;
        this.monitor = monitor;
    }

    /** Records the last appended and the last durable zxid of the transaction log, along with the current time. */
    public void endTurn(long appendedZxid, long durableZxid) {
        appended.add(appendedZxid, server.nowNanos());
        durable.add(durableZxid, server.nowNanos());
    }

    /**
     * Measures the stages of a write when it is answered, and reports it to the operator if it was slow.
     *
     * @param arrivedNanos when the request arrived
     * @param proposedNanos when it was proposed or forwarded to the leader
     */
    public void answered(long sessionId, OpRequest request, long zxid, long arrivedNanos, long proposedNanos) {
        long now = server.nowNanos();
        long total = now - arrivedNanos;
        long inLog = Math.max(proposedNanos, appended.reached(zxid, now));
        long onDisk = Math.max(inLog, durable.reached(zxid, now));
        queueMicros.record(TimeUnit.NANOSECONDS.toMicros(proposedNanos - arrivedNanos));
        leaderMicros.record(TimeUnit.NANOSECONDS.toMicros(inLog - proposedNanos));
        logMicros.record(TimeUnit.NANOSECONDS.toMicros(onDisk - inLog));
        quorumMicros.record(TimeUnit.NANOSECONDS.toMicros(now - onDisk));
        if (total < SLOW_NANOS) {
            return;
        }
        ServerEvents.SlowWrite slow = new ServerEvents.SlowWrite(
                request.op(),
                ServerEvents.shortened(pathOf(request)),
                sessionId,
                TimeUnit.NANOSECONDS.toMillis(total),
                TimeUnit.NANOSECONDS.toMillis(proposedNanos - arrivedNanos),
                TimeUnit.NANOSECONDS.toMillis(inLog - proposedNanos),
                TimeUnit.NANOSECONDS.toMillis(onDisk - inLog),
                TimeUnit.NANOSECONDS.toMillis(now - onDisk),
                membersBehind(now));
        server.report(events -> events.slowWrite(slow));
    }

    /** Returns the time that writes have spent in each stage since startup. */
    public StageTimes times() {
        return new StageTimes(queueMicros.view(), leaderMicros.view(), logMicros.view(), quorumMicros.view());
    }

    /**
     * Returns the members that have not acknowledged the latest transactions. The result is cached because, after a
     * stall, one turn of the event loop can answer thousands of slow writes.
     */
    private List<Long> membersBehind(long now) {
        if (behindNanos != now) {
            behindNanos = now;
            behind = monitor.view().stream()
                    .filter(member -> member.lagCount() > 0)
                    .map(MemberStatus::id)
                    .toList();
        }
        return behind;
    }

    /** Returns the path that a write changes; for a multi, the path of its first operation. */
    private static String pathOf(OpRequest request) {
        return switch (request) {
            case CreateRequest create -> create.path();
            case SetData.Request change -> change.path();
            case Delete.Request delete -> delete.path();
            case SetAcl.Request change -> change.path();
            case Check.Request check -> check.path();
            case Multi.Request multi
            when !multi.ops().isEmpty() -> pathOf(multi.ops().getFirst());
            default -> "";
        };
    }
}
