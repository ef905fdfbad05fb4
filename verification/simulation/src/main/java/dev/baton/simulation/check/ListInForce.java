package dev.baton.simulation.check;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.DiskCopy;
import java.util.function.LongFunction;

/**
 * Derives the active membership from the committed history alone. Membership changes in two ways: a newly established
 * leader activates the member list in its configuration file, or a transaction contains a new list. In both cases, a
 * quorum of the old list and a quorum of the new one must have the history up to that point on disk.
 */
final class ListInForce {
    private final LongFunction<StorageChecker> disks;
    private QuorumVerifier quorum;

    /** The zxid of the last committed transaction that contained a member list. */
    private long lastReconfigZxid;

    /** @param disks returns the disk of the member with a given id */
    ListInForce(QuorumVerifier first, LongFunction<StorageChecker> disks) {
        this.quorum = first;
        this.disks = disks;
    }

    QuorumVerifier quorum() {
        return quorum;
    }

    long lastReconfigZxid() {
        return lastReconfigZxid;
    }

    /** Checks that a quorum has the history up to this zxid on disk (rule I6). */
    void check(int leader, long zxid, long chain) {
        ViolationError.unless(
                quorum.isQuorum(sid -> disks.apply(sid).hasStored(zxid, chain)),
                "I6",
                "leader %s committed zxid %x, but no quorum of %s has it on disk",
                leader,
                zxid,
                quorum.voters());
    }

    /** Sets the initial membership when an operator turns a standalone server into an ensemble. */
    void begin(QuorumVerifier first) {
        quorum = first;
    }

    /** Adopts the membership with which a leader begins its epoch, if membership comes from configuration files. */
    void onEstablished(int leader, long epoch, StorageChecker disk) {
        EnsembleRecord stored = disk.ensemble();
        EnsembleConfig last = stored.pending() == null ? stored.active() : stored.pending();
        // Ignore a stored member list that is older than the last committed reconfiguration. A leader that missed that
        // commit has the new list only in its log.
        QuorumVerifier next = last == null || last.version() < lastReconfigZxid ? quorum : QuorumVerifier.of(last);
        if (!next.equals(quorum)) {
            change(leader, next, disk.ordered().lastZxid(), disk.ordered().lastChain());
        }
    }

    /** Adopts the membership in a committed transaction, if it contains one. */
    void onDecided(int leader, LogEntry entry, long chain) {
        EnsembleConfig next = entry.ensembleConfig();
        if (next != null) {
            lastReconfigZxid = entry.zxid();
            change(leader, QuorumVerifier.of(next), entry.zxid(), chain);
        }
    }

    /**
     * Returns whether the ensemble is guaranteed to survive a member restarting from this older disk image.
     *
     * <p>Every other voter must know that the member once had a longer history, and must not have lost data itself, so
     * an ensemble with one voter never qualifies. At least one other voter must also know that the current membership
     * is active. Otherwise an election would still need a quorum of the previous membership, whose members the operator
     * may already have stopped.
     */
    boolean survives(long member, DiskCopy content) {
        return quorum.isVoter(member)
                && quorum.voters().size() > 1
                && quorum.voters().stream().anyMatch(voter -> voter != member && knowsCurrentList(voter))
                && quorum.voters().stream()
                        .filter(voter -> voter != member)
                        .allMatch(voter -> reportedOn(voter, member).compareTo(content.end()) > 0
                                && disks.apply(voter).durableCurrentEpoch() > 0
                                && hasWhatOthersHeard(voter));
    }

    private boolean knowsCurrentList(long voter) {
        EnsembleConfig stored = disks.apply(voter).ensemble().active();
        return stored == null || stored.voters().equals(quorum.voters());
    }

    /**
     * Returns whether a member's disk has at least the history that the voters have recorded for it. The result can be
     * false without any data loss: a new member whose peers keep no such records assumes that it once had data, and
     * tells them so.
     */
    boolean hasWhatOthersHeard(long member) {
        HistoryEnd end = disks.apply(member).durableEnd();
        return end.epoch() == 0
                || quorum.voters().stream()
                        .allMatch(voter -> reportedOn(voter, member).compareTo(end) <= 0);
    }

    private HistoryEnd reportedOn(long voter, long member) {
        return disks.apply(voter).ensemble().reported().getOrDefault(member, HistoryEnd.NONE);
    }

    private void change(int leader, QuorumVerifier next, long zxid, long chain) {
        check(leader, zxid, chain);
        quorum = next;
        check(leader, zxid, chain);
    }
}
