package dev.baton.simulation.check;

import dev.baton.simulation.check.ZnodeHistory.Version;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the replies that clients received against the committed history. An acknowledged write must be in the history
 * at its zxid, committed between its request and its reply. A read must return the state at the zxid of its reply. A
 * read after a sync must show everything that was acknowledged when the client requested the sync. A refused write must
 * not be in the history. A write with an unknown outcome may be there once, or not at all.
 */
public final class ClientChecker {
    /** A write whose data is a unique number. */
    public static final class Write {
        private final String path;
        private final long value;
        private final long acknowledgedBefore;

        private Write(String path, long value, long acknowledgedBefore) {
            this.path = path;
            this.value = value;
            this.acknowledgedBefore = acknowledgedBefore;
        }

        /** Returns the number to write. */
        public long value() {
            return value;
        }
    }

    private final SimContext context;
    private final HistoryChecker historyChecker;
    private final List<Write> refused = new ArrayList<>();
    private final List<Write> unknown = new ArrayList<>();
    private final List<Write> acknowledged = new ArrayList<>();
    private final List<SessionOrderChecker> orders = new ArrayList<>();
    private boolean checksOrderAcrossReconnections = true;
    private long latestAcknowledged;
    private long values;

    public ClientChecker(SimContext context, HistoryChecker historyChecker) {
        this.context = context;
        this.historyChecker = historyChecker;
    }

    /** Stops checking session ordering across reconnections, for servers that do not guarantee it. */
    public void allowReadsToOvertakeAfterReconnection() {
        checksOrderAcrossReconnections = false;
    }

    /** Returns a checker for the order of one client's requests, which {@link #finish} runs. */
    public SessionOrderChecker newOrderChecker() {
        SessionOrderChecker order = new SessionOrderChecker();
        orders.add(order);
        return order;
    }

    /** Registers a write that a client is about to send. */
    public Write begin(String path) {
        return new Write(path, ++values, latestAcknowledged);
    }

    /** Returns the zxid of the newest acknowledged write. A read after a later sync shows at least this zxid. */
    public long latestAcknowledged() {
        return latestAcknowledged;
    }

    /**
     * Checks that an acknowledged write is in the history, after everything that was acknowledged before it was sent
     * (rules G1 and G4).
     */
    public void acknowledged(Write write, @Nullable String madePath, long zxid) {
        context.reached(CoveragePoint.WRITE_ACKNOWLEDGED);
        ViolationError.unless(
                zxid > write.acknowledgedBefore,
                "G1",
                "a write took effect at zxid %x, but zxid %x had already been acknowledged when it was sent",
                zxid,
                write.acknowledgedBefore);
        String path = madePath == null ? write.path : madePath;
        Version there = historyChecker.paths().at(path, zxid);
        ViolationError.unless(
                there.zxid() == zxid && there.exists() && there.value() == write.value,
                "G1",
                "the write of %x to %s was acknowledged at zxid %x, but the history has %s at that zxid",
                write.value,
                path,
                zxid,
                there);
        acknowledged.add(write);
        latestAcknowledged = Math.max(latestAcknowledged, zxid);
    }

    /** Records that a delete, or another write that carries no unique number, has succeeded. */
    public void acknowledged(long zxid) {
        context.reached(CoveragePoint.WRITE_ACKNOWLEDGED);
        ViolationError.unless(
                zxid <= historyChecker.lastZxid(), "I5", "zxid %x was acknowledged but is not committed", zxid);
        latestAcknowledged = Math.max(latestAcknowledged, zxid);
    }

    /** Records that the write has not taken effect and never will. */
    public void refused(Write write) {
        context.reached(CoveragePoint.WRITE_REFUSED);
        refused.add(write);
    }

    /** Records that the outcome of the write is unknown. */
    public void unknown(Write write) {
        context.reached(CoveragePoint.OUTCOME_UNKNOWN);
        unknown.add(write);
    }

    /**
     * Checks that a read returns the state at its zxid and, after a sync, everything acknowledged before that sync
     * (rules G5 and G6).
     */
    public void read(String path, long zxid, boolean exists, long value, long atLeastZxid) {
        ViolationError.unless(
                zxid <= historyChecker.lastZxid(),
                "I5",
                "a read returned the state at zxid %x, which is not committed",
                zxid);
        ViolationError.unless(
                zxid >= atLeastZxid,
                "G6",
                "a read after a sync returned the state at zxid %x, but zxid %x was already acknowledged",
                zxid,
                atLeastZxid);
        Version there = historyChecker.paths().at(path, zxid);
        ViolationError.unless(
                there.exists() == exists && (!exists || there.value() == value),
                "G5",
                "a read of %s at zxid %x returned exists=%s, value=%x, but the history has %s at that zxid",
                path,
                zxid,
                exists,
                value,
                there);
        if (atLeastZxid > 0) {
            context.reached(CoveragePoint.READ_BEHIND_SYNC);
        }
        if (zxid < historyChecker.lastZxid()) {
            context.reached(CoveragePoint.READ_OF_THE_PAST);
        }
    }

    /**
     * Runs the final checks: the history contains every acknowledged write and no refused one, and all unknown outcomes
     * are resolved.
     */
    public void finish() {
        if (checksOrderAcrossReconnections) {
            orders.forEach(order -> order.finish(historyChecker.paths()));
        }
        for (Write write : refused) {
            Long where = historyChecker.paths().whereAppeared(write.value);
            ViolationError.unless(
                    where == null,
                    "G15",
                    "the write of %x to %s was rejected, but was committed at zxid %x",
                    write.value,
                    write.path,
                    where);
        }
        for (Write write : acknowledged) {
            ViolationError.unless(
                    historyChecker.paths().whereAppeared(write.value) != null,
                    "G4",
                    "the write of %x to %s was acknowledged, but is missing from the history",
                    write.value,
                    write.path);
        }
        for (Write write : unknown) {
            boolean applied = historyChecker.paths().whereAppeared(write.value) != null;
            context.reached(applied ? CoveragePoint.UNKNOWN_WAS_APPLIED : CoveragePoint.UNKNOWN_WAS_NOT_APPLIED);
        }
    }
}
