package dev.baton.server.admin;

import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.stats.ServerMode;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Keeps a history of server events for operators. Confined to the event loop. */
public final class EventRecorder implements ServerEvents {
    private static final int SLOW_WRITES_MAX = 100;
    private static final int EVENTS_MAX = 1_000;
    private static final int TEXT_CHARS_MAX = 1_000;

    /** The event name for quorum protocol problems, which differ only in their text. */
    private static final String PROBLEM = "ensemble-problem";

    /** An event that recurs within this time is merged into its previous occurrence. */
    private static final long REPEAT_MILLIS_MAX = 90_000;

    private final ArrayDeque<Slow> slowWrites = new ArrayDeque<>();
    private final ArrayDeque<Event> history = new ArrayDeque<>();
    private long slowSyncCount;
    private long failedSnapshotCount;

    /**
     * A slow write.
     *
     * @param wallMillis the time of the reply, in milliseconds since the Unix epoch
     */
    record Slow(long wallMillis, SlowWrite write) {}

    /** How an event affects the ensemble's clients. */
    enum Severity {
        /** The server or the ensemble has recovered, or is changing as planned. */
        GOOD,
        /** Clients are served, but an operator should look at the cause. */
        WARNING,
        /** Clients are not served, or data is at risk. */
        ERROR
    }

    /**
     * An event in the history of this server.
     *
     * @param since the time of its first occurrence, in milliseconds since the Unix epoch
     * @param until the time of its last occurrence
     * @param count the number of occurrences
     * @param name the kind of event, for example {@code member-lost}
     * @param subject the member, directory or file that it concerns, or empty for this server
     * @param text a short description
     */
    record Event(long since, long until, long count, Severity severity, String name, String subject, String text) {}

    @Override
    public void slowWrite(SlowWrite write) {
        if (slowWrites.size() == SLOW_WRITES_MAX) {
            slowWrites.remove();
        }
        slowWrites.add(new Slow(System.currentTimeMillis(), write));
    }

    @Override
    public void slowSync(String directory, long millis, long count) {
        slowSyncCount = count;
        record(Severity.WARNING, "slow-sync", directory, "The disk took " + millis + " ms to sync the log.");
    }

    @Override
    public void storageStalled(long millis) {
        record(Severity.ERROR, "disk-stalled", "", "The disk of the transaction log is not responding.");
    }

    @Override
    public void snapshotEnded(long zxid, boolean ok) {
        if (!ok) {
            failedSnapshotCount++;
            record(Severity.WARNING, "snapshot-failed", "", "The server could not write a snapshot.");
        }
    }

    @Override
    public void snapshotOvertaken(long zxid, String receiver) {
        record(
                Severity.WARNING,
                "snapshot-cancelled",
                receiver,
                "Clients changed too much data during a snapshot. A larger heap (-Xmx) allows more changes.");
    }

    @Override
    public void serving(ServerMode mode, long leader, long zxid) {
        String text = switch (mode) {
            case LEADER -> "Serving as the leader.";
            case STANDALONE -> "Serving clients as a standalone server.";
            case READ_ONLY -> "Serving only reads, because there is no leader.";
            case FOLLOWER, OBSERVER, NOT_SERVING ->
                "Serving clients as " + (mode == ServerMode.OBSERVER ? "an observer" : "a follower") + " of member "
                        + leader + ".";
        };
        record(mode == ServerMode.READ_ONLY ? Severity.WARNING : Severity.GOOD, "serving", Long.toString(leader), text);
    }

    @Override
    public void memberLost(long member, String address, String reason, @Nullable Quorum quorum) {
        String text = "Lost member " + member + ": " + reason + ".";
        record(Severity.WARNING, "member-lost", Long.toString(member), text);
    }

    @Override
    public void memberReturned(
            long member,
            String address,
            long lostMillis,
            @Nullable Synchronization synchronization,
            @Nullable Quorum quorum) {
        record(Severity.GOOD, "member-returned", Long.toString(member), "Member " + member + " is back.");
    }

    @Override
    public void memberJoining(long member, String address) {
        record(Severity.GOOD, "member-joining", Long.toString(member), "Member " + member + " is joining.");
    }

    @Override
    public void memberJoined(long member, String address) {
        record(Severity.GOOD, "member-joined", Long.toString(member), "Member " + member + " has joined.");
    }

    @Override
    public void ensembleProblem(dev.baton.server.zab.Severity severity, String text) {
        if (severity != dev.baton.server.zab.Severity.INFO) {
            record(
                    severity == dev.baton.server.zab.Severity.ERROR ? Severity.ERROR : Severity.WARNING,
                    PROBLEM,
                    "",
                    text.substring(0, 1).toUpperCase(Locale.ROOT)
                            + text.substring(1, Math.min(text.length(), TEXT_CHARS_MAX)));
        }
    }

    @Override
    public void noLeader(NoLeader state) {
        if (state.isStartup()) {
            record(Severity.GOOD, "starting", "", "Waiting for the other members to start.");
            return;
        }
        String text = "Has no " + (state.quorum() ? "leader" : "quorum") + "; unreachable: "
                + state.unreachable().keySet() + ".";
        record(Severity.ERROR, "no-leader", "", text);
    }

    @Override
    public void diskSpace(String directory, int freePercent, boolean low, long fullInSeconds) {
        String text = freePercent + " % of the disk with " + directory + " is free.";
        record(low ? Severity.WARNING : Severity.GOOD, "disk-space", directory, text);
    }

    @Override
    public void certificateExpires(String file, long days) {
        String text = days < 0 ? "The certificate has expired." : "The certificate expires in " + days + " days.";
        record(days < 0 ? Severity.ERROR : Severity.WARNING, "certificate", file, text);
    }

    @Override
    public void duplicateMember(long member, String address) {
        String text = "Two servers use the ID " + member + ". Check their myid files.";
        record(Severity.ERROR, "duplicate-member", Long.toString(member), text);
    }

    private void record(Severity severity, String name, String subject, String text) {
        long now = System.currentTimeMillis();
        Event last = history.peekLast();
        if (last != null
                && last.name().equals(name)
                && last.subject().equals(subject)
                && (!name.equals(PROBLEM) || last.text().equals(text))
                && now - last.until() < REPEAT_MILLIS_MAX) {
            history.removeLast();
            history.add(new Event(last.since(), now, last.count() + 1, severity, name, subject, text));
            return;
        }
        if (history.size() == EVENTS_MAX) {
            history.remove();
        }
        history.add(new Event(now, now, 1, severity, name, subject, text));
    }

    /** Returns the most recent slow writes, oldest first. */
    List<Slow> slowWrites() {
        return List.copyOf(slowWrites);
    }

    static JsonObject slowJson(List<Slow> writes) {
        return new JsonObject()
                .with("writes", writes.stream().map(EventRecorder::slowJson).toList());
    }

    private static JsonObject slowJson(Slow slow) {
        SlowWrite write = slow.write();
        return new JsonObject()
                .with("time", slow.wallMillis())
                .with("operation", write.op().toString())
                .with("path", write.path())
                .with("session_id", TextFormat.hex(write.sessionId()))
                .with("total_millis", write.totalMillis())
                .with("queue_millis", write.queueMillis())
                .with("leader_millis", write.leaderMillis())
                .with("log_millis", write.logMillis())
                .with("quorum_millis", write.quorumMillis())
                .with("members_behind", write.behind());
    }

    /** Returns this server's most recent events, oldest first. */
    List<Event> history() {
        return List.copyOf(history);
    }

    static JsonObject historyJson(List<Event> events) {
        return new JsonObject()
                .with("events", events.stream().map(EventRecorder::eventJson).toList());
    }

    private static JsonObject eventJson(Event event) {
        return new JsonObject()
                .with("since", event.since())
                .with("until", event.until())
                .with("count", event.count())
                .with("severity", event.severity().name().toLowerCase(Locale.ROOT))
                .with("event", event.name())
                .with("subject", event.subject())
                .with("text", event.text());
    }

    /** Returns the number of slow transaction log syncs since startup. */
    long slowSyncCount() {
        return slowSyncCount;
    }

    /** Returns the number of snapshots that could not be written since startup. */
    long failedSnapshotCount() {
        return failedSnapshotCount;
    }
}
