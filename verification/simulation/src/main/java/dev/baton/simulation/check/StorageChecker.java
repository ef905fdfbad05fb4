package dev.baton.simulation.check;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.storage.LogCursor;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.Storage;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.ChainedLog;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.disk.SimFiles;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Records what one member has submitted to its storage, and what the storage has reported as durable. The other checks
 * rely on these reports, so this class verifies that each recovery returns everything that was reported.
 */
public final class StorageChecker {
    /** A submitted storage operation, and the hash (see {@link ChainedLog}) of the history after it. */
    private record Pending(StorageOp op, long chain) {}

    private final int member;
    private final Supplier<EnsembleRecord> ensemble;

    /** The operations that the storage has not yet reported as durable. */
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    /** The log and the accepted epoch after all submitted operations. */
    private final ChainedLog ordered = new ChainedLog();

    private long orderedAccepted;

    /** The log and the epochs after all operations that were reported as durable. */
    private final ChainedLog durable = new ChainedLog();

    private long accepted;
    private long current;

    /** The log of the former disk, if an operator has replaced it. */
    private final ChainedLog lost = new ChainedLog();

    private boolean replaced;
    private long snapshotZxid;

    /** @param ensemble reads what the disk stores about the ensemble */
    public StorageChecker(int member, Supplier<EnsembleRecord> ensemble) {
        this.member = member;
        this.ensemble = ensemble;
    }

    // ---- state ----

    /** Returns the log after all submitted operations. The process relies on this state. */
    public ChainedLog ordered() {
        return ordered;
    }

    /** Returns the accepted epoch that was most recently submitted to the storage, whether or not it is durable yet. */
    public long orderedAcceptedEpoch() {
        return orderedAccepted;
    }

    public long durableZxid() {
        return durable.lastZxid();
    }

    public long durableAcceptedEpoch() {
        return accepted;
    }

    public long durableCurrentEpoch() {
        return current;
    }

    public HistoryEnd durableEnd() {
        return new HistoryEnd(current, durable.lastZxid());
    }

    /** Returns whether the history with this hash at {@code zxid} is durable, and so survives any crash. */
    public boolean hasDurably(long zxid, long chain) {
        return durable.chainAt(zxid) == chain || durable.baseZxid() > zxid;
    }

    /**
     * Returns whether this disk, or the former disk that it replaces, has stored the history with this hash. The former
     * disk counts because an acknowledgment can still reach the leader after the disk has been replaced.
     */
    boolean hasStored(long zxid, long chain) {
        return hasDurably(zxid, chain) || lost.chainAt(zxid) == chain;
    }

    /** Returns whether an operator has ever replaced the disk. */
    public boolean isReplaced() {
        return replaced;
    }

    /** Returns what the disk stores about the ensemble of this member. */
    public EnsembleRecord ensemble() {
        return ensemble.get();
    }

    /** Returns the version of the last member list that this disk records as committed, or 0. */
    public long activeListVersion() {
        EnsembleConfig active = ensemble().active();
        return active == null ? 0 : active.version();
    }

    /** Returns whether the storage has reported every operation, so that a {@link #copy} of the disk is exact. */
    public boolean isIdle() {
        return pending.isEmpty();
    }

    /** Returns whether a multi-step operation, meaning anything other than an append, is in progress. */
    public boolean awaitsSeveralSteps() {
        return pending.stream().anyMatch(next -> next.op().kind() != StorageOp.Kind.APPEND);
    }

    // ---- events ----

    /**
     * Records a submitted storage operation, and checks that zxids increase, that a truncation ends where it should,
     * and that no snapshot is ahead of the log (rules I7 and I13).
     *
     * @param announced the hash of the history that the snapshot represents, if the operation installs one
     */
    public void onSubmitted(StorageOp op, long announced) {
        long last = ordered.lastZxid();
        apply(op, announced, ordered);
        if (op instanceof StorageOp.Append append) {
            ViolationError.unless(
                    append.zxid() > last,
                    "I7",
                    "the log's zxids do not increase: %x is followed by %x",
                    last,
                    append.zxid());
        } else if (op instanceof StorageOp.Truncate cut) {
            long left = ordered.lastZxid();
            ViolationError.unless(
                    left == cut.zxid(), "I7", "truncating the log at zxid %x left it ending at %x", cut.zxid(), left);
        } else if (op instanceof StorageOp.SetEpochs epochs) {
            orderedAccepted = epochs.accepted();
        } else if (op instanceof StorageOp.SnapshotBegin begin) {
            snapshotZxid = begin.zxid();
        } else if (op instanceof StorageOp.SnapshotCommit) {
            ViolationError.unless(
                    last >= snapshotZxid,
                    "I13",
                    "the snapshot at zxid %x is ahead of the log, which ends at %x",
                    snapshotZxid,
                    last);
        }
        if (op.token() != StorageOp.NO_TOKEN) {
            pending.add(new Pending(op, ordered.lastChain()));
        }
    }

    private static void apply(StorageOp op, long snapshotChain, ChainedLog log) {
        if (op instanceof StorageOp.Append append) {
            log.add(new LogEntry(append.zxid(), append.entry()));
        } else if (op instanceof StorageOp.Truncate cut) {
            log.truncate(cut.zxid());
        } else if (op instanceof StorageOp.InstallSnapshot install) {
            log.reset(install.zxid(), snapshotChain);
        }
    }

    /** Records that the storage has reported all operations up to this token as durable. */
    public void onPersisted(long token) {
        while (!pending.isEmpty() && pending.element().op().token() <= token) {
            completeNext();
        }
    }

    /** Records a crash that has lost every operation that was not reported as durable. */
    public void dropPending() {
        pending.clear();
        orderedAccepted = accepted;
        ordered.copyFrom(durable);
    }

    private void completeNext() {
        Pending next = pending.remove();
        apply(next.op(), next.chain(), durable);
        if (next.op() instanceof StorageOp.SetEpochs epochs) {
            accepted = epochs.accepted();
            current = epochs.current();
        }
    }

    /**
     * Checks that recovery returns every operation that was reported as durable, and at most a prefix of the others
     * (rule S2). A truncation may be incomplete. Whatever recovery returns counts as durable from then on.
     */
    public void onRecovered(RecoveredState state, Storage storage) {
        takeEpoch(state.acceptedEpoch(), true);
        takeEpoch(state.currentEpoch(), false);
        long last = state.lastZxid();
        long reported = durable.lastZxid();
        while (durable.lastZxid() != last) {
            holds(!pending.isEmpty(), "a log that ends at zxid %x instead of %x", last, reported);
            if (pending.element().op() instanceof StorageOp.Truncate cut
                    && cut.zxid() < last
                    && durable.contains(last)) {
                durable.truncate(last);
            } else {
                completeNext();
            }
        }
        try (LogCursor log = storage.read(state.snapshotZxid(), last)) {
            for (LogEntry entry : durable.between(state.snapshotZxid(), last)) {
                holds(
                        Arrays.equals(log.next(), entry.bytes()),
                        "an entry with zxid %x that differs from the one written at %x",
                        log.zxid(),
                        entry.zxid());
            }
        }
        pending.clear();
        accepted = state.acceptedEpoch();
        current = state.currentEpoch();
        orderedAccepted = accepted;
        ordered.copyFrom(durable);
    }

    /**
     * Marks as durable all operations that were submitted before the one that wrote the recovered epoch, since the
     * storage executes operations in order.
     */
    private void takeEpoch(long recovered, boolean isAccepted) {
        long reported = isAccepted ? accepted : current;
        int before = 0;
        for (Pending next : pending) {
            if (recovered != reported
                    && next.op() instanceof StorageOp.SetEpochs epochs
                    && recovered == (isAccepted ? epochs.accepted() : epochs.current())) {
                for (; before > 0; before--) {
                    completeNext();
                }
                return;
            }
            before++;
        }
        // If there is no epoch file, recovery uses the log's epoch, which can be higher.
        holds(recovered >= reported, "epoch %s instead of %s", recovered, reported);
    }

    private void holds(boolean condition, String what, long found, long expected) {
        if (!condition) {
            throw new ViolationError("S2", "member " + member + " recovers " + String.format(what, found, expected));
        }
    }

    // ---- other disks ----

    /** Returns a copy of the disk of a running process. */
    public DiskCopy copy(SimFiles disk) {
        ChainedLog log = new ChainedLog();
        log.copyFrom(durable);
        return new DiskCopy(disk.contents(), log, accepted, current);
    }

    /** Returns another checker with the same reported and pending operations, to check the recovery of a copy. */
    public StorageChecker fork() {
        StorageChecker other = new StorageChecker(member, ensemble);
        other.pending.addAll(pending);
        other.durable.copyFrom(durable);
        other.accepted = accepted;
        other.current = current;
        return other;
    }

    /** Records that an operator has replaced the disk of a stopped process. */
    public void onReplaced(DiskCopy content) {
        lost.copyFrom(durable);
        replaced = true;
        pending.clear();
        durable.copyFrom(content.log());
        ordered.copyFrom(durable);
        accepted = content.acceptedEpoch();
        current = content.currentEpoch();
    }
}
