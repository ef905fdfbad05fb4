package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.JointQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.ZabConfig.Reconfiguration;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles membership changes in an ensemble whose members read the member list from their own files. During a rolling
 * restart, some members have the old list and some the new one.
 *
 * <ul>
 *   <li>The active list is the one under which the last leader committed. Each member stores it on disk.
 *   <li>A member whose file has a different list requires a quorum of both lists in an election.
 *   <li>A leader activates the list from its file together with the history of its epoch, once a quorum of both lists
 *       has acknowledged it.
 *   <li>A leader that finds a list pending activates that one instead. If its file has other voters, it then starts
 *       another election, because an epoch can activate only one list.
 * </ul>
 *
 * <p>This class does nothing if the members change through transactions, or cannot change at all.
 */
final class MemberLists {
    private static final String MIXED_CHANGE = " While the ensemble has Apache ZooKeeper members, changing the members"
            + " through the files is not supported and can stall elections. Finish the migration first, or use reconfig.";

    private final long self;
    private final EnsembleConfig file;
    private final boolean byTransactions;
    private final @Nullable Reconfiguration reconfiguration;

    MemberLists(ZabConfig config) {
        Reconfiguration all = config.reconfiguration();
        self = config.self();
        file = config.ensembleConfig();
        byTransactions = all != null && !all.isByFiles();
        reconfiguration = all != null && all.isByFiles() ? all : null;
    }

    /** Returns whether each member reads the member list from its own file. */
    boolean areStatic() {
        return reconfiguration != null;
    }

    /**
     * Returns whether the operator has forced the member list, in order to continue without members that are
     * permanently lost.
     */
    boolean areForced() {
        return reconfiguration != null && reconfiguration.source() == Reconfiguration.Source.FILES_FORCED;
    }

    /** Returns the active list from the data directory, or the list from the file if the directory has none. */
    EnsembleConfig active(EnsembleRecord found) {
        EnsembleConfig storedActive = found.active();
        if (replaced(found) != null) {
            // Give the list that the operator has forced a version above that of every list that this member has
            // stored.
            EnsembleConfig last = Objects.requireNonNull(ZabConfig.latest(storedActive, found.pending()));
            return file.withVersion(last.version() + 1);
        }
        if (byTransactions) {
            // Either can be the later one. The file keeps the last list that includes this member, and Apache ZooKeeper
            // updates only the file.
            return Objects.requireNonNull(ZabConfig.latest(file, storedActive));
        }
        // The stored list takes precedence. Otherwise, editing the files could create a quorum that doesn't overlap
        // with the one that committed the last writes.
        return storedActive == null || reconfiguration == null ? file : storedActive;
    }

    /**
     * Returns the stored member list that the operator is overriding with the one in the configuration file, or null if
     * there is none. It may be the pending list, since an election needs a quorum of that too. Addresses are compared
     * as well as IDs, because replacement hosts may reuse the IDs of lost ones.
     */
    private @Nullable EnsembleConfig replaced(EnsembleRecord found) {
        return Stream.of(found.active(), found.pending())
                .filter(stored -> areForced() && stored != null && !stored.hasSameEntries(file))
                .findFirst()
                .orElse(null);
    }

    /** Warns an operator who activates a new list without a quorum of the old one. */
    void reportForced(ZabContext context, EnsembleRecord found) {
        EnsembleConfig replaced = replaced(found);
        if (replaced != null) {
            context.ready.reportProblem(
                    Severity.WARN,
                    "forcing the membership: " + describe(file) + " instead of " + describe(replaced)
                            + ". Transactions that only other members have are now lost. Remove the option"
                            + " forceMembers once all members are serving.");
        }
    }

    private @Nullable EnsembleConfig parse(String text) {
        return reconfiguration == null ? null : Notification.parseConfig(text);
    }

    /**
     * Returns the effective quorum. If the list in the file is neither active nor pending, a quorum of that list is
     * required as well.
     */
    QuorumVerifier withFile(EnsembleConfig active, @Nullable EnsembleConfig pending, QuorumVerifier quorum) {
        boolean known = haveSameVoters(active, file) || pending != null && haveSameVoters(pending, file);
        return reconfiguration == null || known ? quorum : new JointQuorum(quorum, QuorumVerifier.of(file));
    }

    /** Returns the member list that a new leader activates with its epoch, or null if that list is already active. */
    @Nullable
    EnsembleConfig toPropose(EnsembleConfig active, @Nullable EnsembleConfig pending, long epoch) {
        if (reconfiguration == null || pending == null && active.version() != 0 && haveSameVoters(active, file)) {
            return null;
        }
        // Prefer a pending list from an earlier leader to the one in the file, since it may already be active on other
        // members.
        return (pending == null ? file : pending).withVersion(Zxid.start(epoch));
    }

    /** Returns whether the voters in this member's file differ from those in the active list. */
    boolean isChangeWaiting(EnsembleConfig active) {
        return reconfiguration != null && !haveSameVoters(active, file);
    }

    /**
     * Adds the member lists to a vote. With static membership, these are the one from this member's file, which Apache
     * ZooKeeper also sends, and the active one. Otherwise the vote has the active list, which may lack this member.
     */
    Notification withLists(Notification vote, EnsembleConfig active, @Nullable EnsembleConfig pending) {
        if (reconfiguration != null) {
            return vote.withLists(file.text(), active.version() == 0 ? "" : active.text());
        }
        return active.members().containsKey(self)
                ? vote
                : vote.withOwnList((pending != null && pending.members().containsKey(self) ? pending : file).text());
    }

    /** Returns the member list to send to a learner. A learner that does not store lists gets the one from the file. */
    String listFor(LearnerProgress learner, EnsembleConfig list) {
        boolean storesLists = learner.isBaton();
        return reconfiguration == null || storesLists ? list.text() : file.text();
    }

    /**
     * Returns the member list under which a leader commits, or null if that list is already active here.
     *
     * @param leaderFeatures the leader's features. A leader that does not store lists uses the unversioned list from
     *     its file
     */
    @Nullable
    EnsembleConfig fromLeader(String text, long epoch, boolean storesLists, EnsembleConfig active) {
        EnsembleConfig list = parse(text);
        if (list == null || storesLists) {
            return list;
        }
        boolean known = active.version() != 0 && haveSameVoters(list, active);
        return known ? null : list.withVersion(Zxid.start(epoch));
    }

    /**
     * Warns if another member's file lists different voters. Observers are not compared, because they need not appear
     * in the other members' lists; {@code baton backup follow} relies on that.
     *
     * @param mixed whether any voter is known to run Apache ZooKeeper
     */
    void compare(long peer, String text, boolean mixed, EnsembleGuard guard) {
        EnsembleConfig other = parse(text);
        if (other != null && !haveSameVoters(other, file)) {
            guard.report(
                    Severity.WARN,
                    "lists " + peer + " " + mixed,
                    "members disagree on the membership: this member's file has " + describe(file) + ", that of member "
                            + peer + " has " + describe(other)
                            + ". Give all members the same server entries, and restart them one by one."
                            + (mixed ? MIXED_CHANGE : ""));
        }
    }

    private static String describe(EnsembleConfig list) {
        return "voters " + list.voters() + " and observers " + list.observers();
    }

    private static boolean haveSameVoters(EnsembleConfig one, EnsembleConfig other) {
        return QuorumVerifier.of(one).equals(QuorumVerifier.of(other));
    }
}
