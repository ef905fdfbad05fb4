package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.JointQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.ZabConfig.Reconfiguration;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Owns this member's active member list, which is committed, and the pending one, which may be. It keeps the invariant
 * in {@code docs/design/zab.md}, "Why member lists are safe", with a method for each way in which a list enters the history.
 *
 * <p>With static membership, the members read the list from their own files. During a rolling restart, some members have
 * the old list and some the new one:
 *
 * <ul>
 *   <li>The active list is the one under which the last leader committed. Each member stores it on disk.
 *   <li>A member whose file has a different list requires a quorum of both lists in an election.
 *   <li>A leader activates the list from its file together with the history of its epoch, once a quorum of both lists
 *       has acknowledged it.
 *   <li>A leader that finds a list pending activates that one instead. If its file has other voters, it then starts
 *       another election, because an epoch can activate only one list.
 * </ul>
 */
final class MemberLists {
    private static final String MIXED_CHANGE = " While the ensemble has Apache ZooKeeper members, changing the members"
            + " through the files is not supported and can stall elections. Finish the migration first, or use reconfig.";

    private final ZabContext context;
    private final EnsembleConfig file;

    /** How the list changes, or null if it cannot. */
    private final @Nullable Reconfiguration reconfiguration;

    private EnsembleConfig active;
    private @Nullable EnsembleConfig pending;
    private QuorumVerifier quorum;

    MemberLists(ZabContext context, EnsembleRecord found) {
        this.context = context;
        file = context.config.ensembleConfig();
        reconfiguration = context.config.reconfiguration();
        active = activeAtStart(found);
        quorum = QuorumVerifier.of(active);
    }

    // ---- a list enters the history ----

    /** Handles an entry that is about to be appended to the log. */
    void onProposal(LogEntry entry) {
        EnsembleConfig next = areDynamic() ? entry.ensembleConfig() : null;
        if (next != null) {
            // A leader proposes a configuration only after the previous one is committed. The COMMIT can arrive later
            // than this entry, and a member that simply replaced the pending configuration would never count it.
            if (pending != null && pending.isFromTransaction() && pending.version() < next.version()) {
                onCommitted(pending);
            }
            recordProposed(next);
        }
    }

    /** Handles the list in a new tree, which this member may not have seen in any entry. */
    void onSnapshot(@Nullable EnsembleConfig logged) {
        if (logged != null && areDynamic()) {
            recordProposed(logged);
        }
    }

    /** Restores the pending list. One that came with an epoch is in no log, but in the stored record. */
    void onRestart(EnsembleRecord found) {
        if (reconfiguration != null) {
            EnsembleConfig lastSeen = ZabConfig.latest(reconfiguration.lastSeen(), found.pending());
            configure(active, lastSeen != null && lastSeen.version() > active.version() ? lastSeen : null);
        }
    }

    /**
     * Proposes a list with the epoch that this member is about to lead, if one is needed. The first list gets a version,
     * to distinguish it from that of a joining member, which may name only part of the ensemble (ZOOKEEPER-1783).
     */
    void onOwnEpoch(long epoch) {
        if (areStatic() && (pending != null || active.version() == 0 || isChangeWaiting())) {
            // Prefer a pending list to the one in the file, since it may already be active on other members.
            recordProposed((pending == null ? file : pending).withVersion(Zxid.start(epoch)));
        } else if (areDynamic() && active.version() == 0 && pending == null) {
            recordProposed(active.withVersion(Zxid.start(epoch)));
        }
    }

    /**
     * Adopts the list from NEWLEADER, before the epoch is stored. A later pending list that is not in this member's log
     * comes from an abandoned history and is dropped.
     */
    void onLeadersEpoch(@Nullable EnsembleConfig fromLeader) {
        if (fromLeader == null) {
            return;
        }
        if (pending != null
                && pending.version() > fromLeader.version()
                && !context.log.history().contains(pending.version())) {
            configure(active, null);
        }
        recordProposed(fromLeader);
        context.guard.save();
    }

    /** This member might miss the list's commit, so from now on it commits nothing without a quorum of that list. */
    private void recordProposed(EnsembleConfig next) {
        EnsembleConfig last = pending == null ? active : pending;
        if (next.version() > last.version()) {
            configure(active, next);
        }
    }

    // ---- a list is committed or discarded ----

    /** Activates a committed list, and forgets earlier ones. Returns whether the members have changed. */
    boolean onCommitted(@Nullable EnsembleConfig next) {
        if (next == null || next.version() <= active.version()) {
            return false;
        }
        boolean changed = !active.hasSameEntries(next);
        boolean superseded = pending != null && pending.version() <= next.version();
        configure(next, superseded ? null : pending);
        context.guard.save();
        return changed;
    }

    /** Activates the leader's active list. */
    void onLeaderInfo(String activeText) {
        onCommitted(parse(activeText));
    }

    /** Activates another member's active list. Returns whether the members have changed. */
    boolean onVote(Notification vote) {
        return onCommitted(parse(areStatic() ? vote.inForce() : vote.config()));
    }

    /** Forgets the pending list if its entry is no longer in the log, which now ends at {@code zxid}. */
    void onTruncated(long zxid) {
        if (pending != null && pending.isFromTransaction() && pending.version() > zxid) {
            configure(active, null);
        }
    }

    private void configure(EnsembleConfig newActive, @Nullable EnsembleConfig next) {
        active = newActive;
        pending = next;
        QuorumVerifier present = QuorumVerifier.of(newActive);
        // While a change is pending, either list may turn out to be the committed one, so require both.
        quorum = next == null ? present : new JointQuorum(present, QuorumVerifier.of(next));
        if (isChangeWaiting() && (next == null || !haveSameVoters(next, file))) {
            quorum = new JointQuorum(quorum, QuorumVerifier.of(file));
        }
        context.election.configure(newActive, quorum);
        context.ready.add(new EnsembleConfigChange(newActive, next, areStatic()));
    }

    private @Nullable EnsembleConfig parse(String text) {
        return reconfiguration == null ? null : Notification.parseConfig(text);
    }

    // ---- queries ----

    EnsembleConfig active() {
        return active;
    }

    @Nullable
    EnsembleConfig pending() {
        return pending;
    }

    QuorumVerifier quorum() {
        return quorum;
    }

    /** Returns whether each member reads the member list from its own file. */
    boolean areStatic() {
        return reconfiguration != null && reconfiguration.isByFiles();
    }

    /** Returns whether the list changes through transactions. */
    boolean areDynamic() {
        return reconfiguration != null && !areStatic();
    }

    /**
     * Returns whether the operator has forced the member list, in order to continue without members that are
     * permanently lost.
     */
    boolean areForced() {
        return reconfiguration != null && reconfiguration.source() == Reconfiguration.Source.FILES_FORCED;
    }

    /** Returns the active list from the data directory, or the list from the file if the directory has none. */
    private EnsembleConfig activeAtStart(EnsembleRecord found) {
        EnsembleConfig storedActive = found.active();
        if (replaced(found) != null) {
            // Give the list that the operator has forced a version above that of every list that this member has
            // stored.
            EnsembleConfig last = Objects.requireNonNull(ZabConfig.latest(storedActive, found.pending()));
            return file.withVersion(last.version() + 1);
        }
        if (areDynamic()) {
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
    void reportForced(EnsembleRecord found) {
        EnsembleConfig replaced = replaced(found);
        if (replaced != null) {
            context.ready.reportProblem(
                    Severity.WARN,
                    "forcing the membership: " + describe(file) + " instead of " + describe(replaced)
                            + ". Transactions that only other members have are now lost. Remove the option"
                            + " forceMembers once all members are serving.");
        }
    }

    /**
     * Returns whether this member must stay out of a leader's ensemble, because it has no transactions and no member lists
     * it. It may be a test machine with a copied file. With reconfiguration, a member has to join before it is listed.
     *
     * @param activeText the leader's active list. Apache ZooKeeper sends its list only in its votes
     */
    boolean isUninvited(long leader, String activeText) {
        if (!areStatic() || context.config.joinsUnlisted() || context.log.last() != Zxid.NONE) {
            return false;
        }
        EnsembleConfig ensemble = activeText.isEmpty() ? context.election.listOf(leader) : parse(activeText);
        return ensemble != null
                && Stream.concat(
                                Stream.of(ensemble),
                                ensemble.members().keySet().stream().map(context.election::listOf))
                        .noneMatch(list -> list != null && list.members().containsKey(context.self()));
    }

    /** Returns whether the voters in this member's file differ from those in the active list. */
    boolean isChangeWaiting() {
        return areStatic() && !haveSameVoters(active, file);
    }

    /**
     * Adds the member lists to a vote. With static membership, these are the one from this member's file, which Apache
     * ZooKeeper also sends, and the active one. Otherwise the vote has the active list, which may lack this member.
     */
    Notification withLists(Notification vote) {
        if (areStatic()) {
            return vote.withLists(file.text(), active.version() == 0 ? "" : active.text());
        }
        return active.members().containsKey(context.self())
                ? vote
                : vote.withOwnList(
                        (pending != null && pending.members().containsKey(context.self()) ? pending : file).text());
    }

    /** Returns the member list to send to a learner. A learner that does not store lists gets the one from the file. */
    String listFor(LearnerProgress learner, EnsembleConfig list) {
        return areStatic() && !learner.isBaton() ? file.text() : list.text();
    }

    /**
     * Returns the member list under which a leader commits, or null if that list is already active here.
     *
     * @param storesLists false for an Apache ZooKeeper leader, which sends the unversioned list from its file
     */
    @Nullable
    EnsembleConfig fromLeader(String text, long epoch, boolean storesLists) {
        EnsembleConfig list = parse(text);
        if (list == null || storesLists || areDynamic()) {
            return list;
        }
        boolean known = active.version() != 0 && haveSameVoters(list, active);
        return known ? null : list.withVersion(Zxid.start(epoch));
    }

    /**
     * Warns if another member's file lists different voters. Observers are not compared, because they need not appear
     * in the other members' lists; {@code baton backup follow} relies on that.
     */
    void compare(long peer, String text) {
        EnsembleConfig other = areStatic() ? parse(text) : null;
        if (other != null && !haveSameVoters(other, file)) {
            boolean mixed = context.isMixed();
            context.guard.report(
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
