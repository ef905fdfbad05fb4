package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.JointQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.ZabConfig.Reconfiguration;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members of an ensemble whose members read their lists from files. While an operator restarts them one by
 * one, some have the old list and some the new one.
 *
 * <ul>
 *   <li>The list in force is the one under which the last leader committed. Each member keeps it on disk.
 *   <li>A member whose file has another list takes part in elections only under a quorum of both lists.
 *   <li>A leader activates the list of its file together with the history of its epoch, when a quorum of both lists has
 *       acknowledged it.
 * </ul>
 *
 * <p>This class does nothing if the members change by transactions, or never.
 */
final class MemberLists {
    private final EnsembleConfig file;
    private final @Nullable Reconfiguration changes;

    MemberLists(ZabConfig config) {
        Reconfiguration all = config.reconfiguration();
        file = config.ensembleConfig();
        changes = all != null && all.isByFiles() ? all : null;
    }

    /** Returns whether each member reads its list from its own file. */
    boolean areByFiles() {
        return changes != null;
    }

    /** Returns whether the operator has decided to continue without members that are permanently lost. */
    boolean areForced() {
        return changes != null && changes.source() == Reconfiguration.Source.FILES_FORCED;
    }

    /** Returns the list in force from the data directory, or the list of the file if the directory has none. */
    EnsembleConfig inForce(EnsembleRecord found) {
        EnsembleConfig kept = found.active();
        if (kept == null || changes == null) {
            return file;
        }
        if (!isReplaced(kept)) {
            return kept;
        }
        EnsembleConfig proposed = found.pending();
        long last = proposed == null ? kept.version() : Math.max(kept.version(), proposed.version());
        return file.withVersion(last + 1);
    }

    /** Returns whether the operator forces a list with other entries. Lost machines can have the same numbers. */
    private boolean isReplaced(EnsembleConfig kept) {
        return areForced() && !kept.hasSameEntries(file);
    }

    /** Warns an operator who activates a new list without a quorum of the old one. */
    void reportForced(ZabContext context, EnsembleRecord found) {
        EnsembleConfig kept = found.active();
        if (kept != null && isReplaced(kept)) {
            context.ready.reportProblem(
                    Severity.WARN,
                    "the list of members is forced: " + describe(file) + " in place of " + describe(kept)
                            + ". Transactions that only other members have are missing from now on. Remove the option"
                            + " forceMembers when all members serve.");
        }
    }

    private @Nullable EnsembleConfig parse(String text) {
        return changes == null ? null : Notification.parseConfig(text);
    }

    /**
     * Returns the quorum that decides. If the file has a list that is not in force, this includes a quorum of that
     * list.
     */
    QuorumVerifier withFile(EnsembleConfig active, @Nullable EnsembleConfig pending, QuorumVerifier quorum) {
        boolean known = haveSameVoters(active, file) || pending != null && haveSameVoters(pending, file);
        return changes == null || known ? quorum : new JointQuorum(quorum, QuorumVerifier.of(file));
    }

    /** Returns the list that a new leader activates with its epoch, or null if that list is already in force. */
    @Nullable
    EnsembleConfig toPropose(EnsembleConfig active, @Nullable EnsembleConfig pending, long epoch) {
        if (changes == null || pending == null && active.version() != 0 && haveSameVoters(active, file)) {
            return null;
        }
        // A list that another leader has proposed may be in force, so it comes first.
        return (pending == null ? file : pending).withVersion(Zxid.start(epoch));
    }

    /** Adds the lists to a vote: the list of the file, as Apache ZooKeeper sends it, and the list in force. */
    Notification withLists(Notification vote, EnsembleConfig active) {
        return changes == null ? vote : vote.withLists(file.text(), active.version() == 0 ? "" : active.text());
    }

    /** Returns the text of a list for a learner. Members that do not keep lists get the list of the file. */
    String listFor(LearnerProgress learner, EnsembleConfig list) {
        boolean keeps = PeerFeatures.has(learner.features, PeerFeatures.MEMBER_LISTS);
        return changes == null || keeps ? list.text() : file.text();
    }

    /**
     * Returns the list under which a leader commits, or null if that list is already in force here.
     *
     * @param leaderFeatures features of the leader. A leader that does not keep lists uses the list of its file, which
     *     has no version
     */
    @Nullable
    EnsembleConfig ofLeader(String text, long epoch, int leaderFeatures, EnsembleConfig active) {
        EnsembleConfig list = parse(text);
        if (list == null || PeerFeatures.has(leaderFeatures, PeerFeatures.MEMBER_LISTS)) {
            return list;
        }
        boolean known = active.version() != 0 && haveSameVoters(list, active);
        return known ? null : list.withVersion(Zxid.start(epoch));
    }

    /**
     * Reports another member whose file has different voters. An observer needs no entry in the lists of the others:
     * {@code baton backup follow} relies on that.
     */
    void compare(long peer, String text, EnsembleGuard guard) {
        EnsembleConfig other = parse(text);
        if (other != null && !haveSameVoters(other, file)) {
            guard.report(
                    Severity.WARN,
                    "lists " + peer,
                    "members see different lists: this member's file has " + describe(file) + ", that of member " + peer
                            + " has " + describe(other) + ". Give all members the same server entries, and restart"
                            + " them one by one.");
        }
    }

    private static String describe(EnsembleConfig list) {
        return "voters " + list.voters() + " and observers " + list.observers();
    }

    private static boolean haveSameVoters(EnsembleConfig one, EnsembleConfig other) {
        return QuorumVerifier.of(one).equals(QuorumVerifier.of(other));
    }
}
