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
 * The list of members in force, as it follows from the committed history alone. The list changes in two ways. A leader
 * activates the list of its file when it is established. Or a transaction contains a new list. In both cases, a quorum
 * of the old list and a quorum of the new one must have the history up to there on disk.
 */
final class ListInForce {
    private final LongFunction<StorageChecker> disks;
    private QuorumVerifier quorum;

    /** @param disks returns the disk of a member for its number */
    ListInForce(QuorumVerifier first, LongFunction<StorageChecker> disks) {
        this.quorum = first;
        this.disks = disks;
    }

    QuorumVerifier quorum() {
        return quorum;
    }

    /** Checks I6: a quorum has the history up to this zxid on disk. */
    void check(int leader, long zxid, long chain) {
        ViolationError.unless(
                quorum.isQuorum(sid -> disks.apply(sid).hasStored(zxid, chain)),
                "I6",
                "leader %s decides %x, but no quorum of %s has it on disk",
                leader,
                zxid,
                quorum.voters());
    }

    /** Takes the first list of an ensemble that an operator has made of a standalone server. */
    void begin(QuorumVerifier first) {
        quorum = first;
    }

    /** Takes the list with which a leader begins its epoch, if the members' files contain the lists. */
    void onEstablished(int leader, long epoch, StorageChecker disk) {
        EnsembleRecord stored = disk.ensemble();
        EnsembleConfig last = stored.pending() == null ? stored.active() : stored.pending();
        QuorumVerifier next = last == null ? quorum : QuorumVerifier.of(last);
        if (!next.equals(quorum)) {
            change(leader, next, disk.ordered().lastZxid(), disk.ordered().lastChain());
        }
    }

    /** Takes the list in a committed transaction, if it contains one. */
    void onDecided(int leader, LogEntry entry, long chain) {
        EnsembleConfig next = entry.ensembleConfig();
        if (next != null) {
            change(leader, QuorumVerifier.of(next), entry.zxid(), chain);
        }
    }

    /**
     * Returns whether the ensemble must survive it if a member returns with this older content of its disk. Every other
     * voter must know that the member has had more, and must have everything itself. The only voter has no such witness.
     */
    boolean survives(long member, DiskCopy content) {
        return quorum.isVoter(member)
                && quorum.voters().size() > 1
                && quorum.voters().stream()
                        .filter(voter -> voter != member)
                        .allMatch(voter -> reportedOn(voter, member).compareTo(content.end()) > 0
                                && disks.apply(voter).durableCurrentEpoch() > 0
                                && hasWhatOthersHeard(voter));
    }

    /**
     * Returns whether the disk of a member has everything that voters have heard of it. A new member among members that
     * report nothing assumes that it had data, and reports that.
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
