package dev.baton.simulation.check;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.tree.ApplyResult;
import dev.baton.server.tree.DataTree;
import dev.baton.server.txn.CloseSessionTxn;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.MultiTxn;
import dev.baton.server.txn.SubTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.ChainedLog;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.wire.io.WireReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records the committed history while leaders commit it, and the data tree that results from it. No member may ever
 * report a different history, and no committed transaction may disappear. Each check costs only as much as has changed
 * since the last one.
 *
 * <p>Each write must belong to a session of the tree. {@link #allowLocalSessions} adds sessions that the tree never had.
 */
public final class HistoryChecker {
    /** Receives closed and expired sessions, in history order. */
    public interface SessionListener {
        /** @param expired whether the session expired, as opposed to being closed by its client */
        void closed(long sessionId, boolean expired, long zxid);
    }

    /**
     * A log entry, together with the last zxid and the hash (see {@link ChainedLog}) of the history that precedes it.
     *
     * @param lastList the last member list in the history that ends with this entry, or null if it has none
     */
    private record Link(
            LogEntry entry,
            long zxidBefore,
            long chainBefore,
            @Nullable EnsembleConfig lastList) {}

    /** The transactions before a restore, and the zxid of the restored state. */
    private record Restored(List<LogEntry> entries, long zxid) {}

    private final List<Restored> restores = new ArrayList<>();
    private final SimContext context;
    private final ListInForce listInForce;
    private final MemberListChecker memberLists = new MemberListChecker();
    private final ChainedLog decided = new ChainedLog();
    private final DataTree tree = new DataTree();
    private final ZnodeHistory paths;
    private final Map<Long, Link> links = new HashMap<>();
    private final Map<Long, Long> digests = new HashMap<>();
    private final TreeMap<Long, Long> lastOfEpoch = new TreeMap<>();
    private final Map<Long, Integer> leaderOfEpoch = new HashMap<>();
    private final Map<Integer, Long> committedOf = new HashMap<>();
    private SessionListener sessions = (id, expired, zxid) -> {};
    private final List<LongConsumer> watchers = new ArrayList<>();
    private List<Txn> lastOperations = List.of();
    private long newestEpoch;
    private boolean stopped;

    /** The sessions that committed transactions have closed. */
    private final Set<Long> ended = new HashSet<>();

    private boolean localSessions;

    /** @param disks returns the disk of the voter with a given id */
    public HistoryChecker(SimContext context, QuorumVerifier quorum, LongFunction<StorageChecker> disks) {
        this(context, quorum, disks, ZnodeHistory.RECIPES);
    }

    /**
     * @param free prefix of the paths to which clients may write any data; on other paths, writing the same value twice
     *     is a violation
     */
    public HistoryChecker(SimContext context, QuorumVerifier quorum, LongFunction<StorageChecker> disks, String free) {
        this.paths = new ZnodeHistory(tree, free);
        this.context = context;
        this.listInForce = new ListInForce(quorum, disks);
        digests.put(0L, tree.digest());
    }

    /**
     * Returns a checker that continues from the current history, for an ensemble that is later restored to this point.
     *
     * @param empty a new checker for the same ensemble
     */
    public HistoryChecker copyInto(HistoryChecker empty) {
        empty.localSessions = localSessions;
        for (Restored restored : restores) {
            restored.entries().forEach(empty::decide);
            empty.restoreAt(restored.zxid());
        }
        decided.between(0, lastZxid()).forEach(empty::decide);
        empty.links.putAll(links);
        empty.leaderOfEpoch.putAll(leaderOfEpoch);
        empty.newestEpoch = newestEpoch;
        return empty;
    }

    /**
     * Advances the expected history across a restore: it continues at a new zxid, with the same persistent znodes and
     * no sessions.
     *
     * @return the log that the restored disks contain
     */
    public ChainedLog restoreAt(long zxid) {
        restores.add(new Restored(decided.between(0, lastZxid()), zxid));
        List<Long> open = new ArrayList<>();
        tree.sessions().forEach((id, timeoutMillis) -> open.add(id));
        for (long id : open) {
            tree.apply(new TxnHeader(id, 0, zxid, 0, TxnType.CLOSE_SESSION), new CloseSessionTxn(null), paths);
            ended.add(id);
        }
        decided.reset(zxid, decided.lastChain());
        lastOfEpoch.clear();
        digests.put(zxid, tree.digest());
        ChainedLog log = new ChainedLog();
        log.copyFrom(decided);
        return log;
    }

    /** Accepts writes from local sessions, which are known only to their member and never appear in the history. */
    public void allowLocalSessions() {
        localSessions = true;
    }

    /** Disables all checks. ZAB does not guarantee a common history if the leader or a quorum is hostile. */
    public void stop() {
        stopped = true;
    }

    public void listen(SessionListener listener) {
        sessions = listener;
    }

    /** Calls the watcher with the zxid of each committed transaction, after the tree shows it. */
    public void watch(LongConsumer watcher) {
        watchers.add(watcher);
    }

    /** Returns the position of a znode's creation among the operations of the last committed transaction, or -1. */
    public int positionOfCreation(String path) {
        return lastOperations.stream()
                .map(operation -> operation instanceof CreateTxn create ? create.path() : "")
                .toList()
                .indexOf(path);
    }

    /** Returns the zxid of the last committed transaction. */
    public long lastZxid() {
        return decided.lastZxid();
    }

    /** Returns the data tree that results from the committed history. */
    public DataTree tree() {
        return tree;
    }

    /** Returns the history of each path. */
    public ZnodeHistory paths() {
        return paths;
    }

    /** Returns the quorum of the active membership. */
    public QuorumVerifier quorum() {
        return listInForce.quorum();
    }

    /** Returns the zxid of the last committed transaction that contains a member list, or 0. */
    public long lastReconfigZxid() {
        return listInForce.lastReconfigZxid();
    }

    /** Returns the member lists with this or a later version, including those that were only proposed. */
    public List<EnsembleConfig> listsFrom(long version) {
        return memberLists.listsFrom(version);
    }

    /** Records that an operator turns a standalone server into an ensemble with this quorum. */
    public void beginEnsemble(QuorumVerifier first) {
        listInForce.begin(first);
    }

    /** Returns whether the ensemble is guaranteed to survive a member restarting from this older disk image. */
    public boolean survives(long member, DiskCopy content) {
        return listInForce.survives(member, content);
    }

    public int epochCount() {
        return leaderOfEpoch.size();
    }

    public int decidedCount() {
        return decided.size();
    }

    /**
     * Checks that a member that has adopted an epoch has every transaction committed before that epoch, even after a
     * crash (rule I4). Epochs whose leader never gained a quorum are exempt, because older transactions can still be
     * committed without the members that adopted such an epoch.
     */
    public void onRecovered(int member, StorageChecker disk) {
        if (stopped) {
            return;
        }
        ViolationError.unless(
                disk.isReplaced() || !quorum().isVoter(member) || listInForce.hasWhatOthersHeard(member),
                "I4",
                "member %s restarted with less history than it had reported to the others; its log ends at %s",
                member,
                disk.durableEnd());
        long epoch = disk.durableCurrentEpoch();
        Map.Entry<Long, Long> before = lastOfEpoch.lowerEntry(epoch);
        if (before == null || !leaderOfEpoch.containsKey(epoch)) {
            return;
        }
        long zxid = before.getValue();
        ViolationError.unless(
                disk.ordered().baseZxid() > zxid || disk.ordered().chainAt(zxid) == decided.chainAt(zxid),
                "I4",
                "member %s restarted with epoch %s but without zxid %x, which was committed in an earlier epoch",
                member,
                epoch,
                zxid);
    }

    /** Records that a leader has appended an entry to its history. */
    public void onOrdered(LogEntry entry, long zxidBefore, long chainBefore) {
        EnsembleConfig list = stopped ? null : entry.ensembleConfig();
        links.putIfAbsent(
                ChainedLog.next(chainBefore, entry),
                new Link(entry, zxidBefore, chainBefore, list == null ? lastListIn(chainBefore) : list));
    }

    /** Returns the last member list in the history with this hash, or null if no transaction contains one. */
    public @Nullable EnsembleConfig lastListIn(long chain) {
        Link link = links.get(chain);
        return link == null ? null : link.lastList();
    }

    /** Records and checks the lists whose quorums a member counts from now on (rule I21). */
    public void onLists(int member, EnsembleConfigChange change) {
        if (!stopped) {
            memberLists.onChange(member, change);
        }
    }

    /** Checks that a member counts the last list in its history (rule I21). It cannot vote until its disk is idle. */
    public void checkLists(int member, StorageChecker disk) {
        if (!stopped && disk.isIdle()) {
            memberLists.checkCounts(member, lastListIn(disk.ordered().lastChain()));
        }
    }

    /** Records that a member has crashed and lost its in-memory state. */
    public void onCrash(int member) {
        committedOf.remove(member);
        memberLists.onCrash(member);
    }

    /**
     * Checks that an epoch has only one leader, and that this leader has every committed transaction (rules I1 and I3).
     * A slow leader may become established only after a later epoch has replaced it, in which case its history need
     * only be a prefix of the committed one.
     */
    public void onEstablished(int member, long epoch, StorageChecker disk) {
        if (stopped) {
            return;
        }
        context.reached(CoveragePoint.LEADER_ESTABLISHED);
        ViolationError.unless(
                disk.durableCurrentEpoch() >= epoch,
                "I4",
                "member %s leads epoch %s without having persisted it",
                member,
                epoch);
        Integer other = leaderOfEpoch.put(epoch, member);
        ViolationError.unless(other == null, "I1", "epoch %s has two leaders: members %s and %s", epoch, other, member);
        boolean outdated = epoch < newestEpoch;
        newestEpoch = Math.max(newestEpoch, epoch);
        if (!outdated) {
            ChainedLog log = disk.ordered();
            ViolationError.unless(
                    log.baseZxid() > decided.lastZxid() || log.chainAt(decided.lastZxid()) == decided.lastChain(),
                    "I3",
                    "member %s leads epoch %s, but its history up to zxid %x lacks transactions committed "
                            + "up to zxid %x",
                    member,
                    epoch,
                    log.lastZxid(),
                    decided.lastZxid());
            if (log.lastZxid() > decided.lastZxid()) {
                context.reached(CoveragePoint.UNDECIDED_TAIL_DECIDED_LATER);
            }
            listInForce.onEstablished(member, epoch, disk);
        }
    }

    /**
     * Checks that a member's commit point agrees with the committed history and never moves backwards (rules I2, I6 and
     * I7).
     */
    public void onCommitted(int member, boolean leads, long committed, StorageChecker disk) {
        long before = committedOf.getOrDefault(member, 0L);
        if (stopped || committed == before || committed <= 0) {
            return;
        }
        ViolationError.unless(
                committed > before,
                "I7",
                "the commit point of member %s moved back to zxid %x from %x",
                member,
                committed,
                before);
        committedOf.put(member, committed);
        long chain = disk.ordered().chainAt(committed);
        if (chain == ChainedLog.UNKNOWN && disk.ordered().baseZxid() > committed) {
            return;
        }
        if (committed <= decided.lastZxid()) {
            ViolationError.unless(
                    decided.chainAt(committed) == chain,
                    "I2",
                    "the history of member %s up to zxid %x differs from the committed history",
                    member,
                    committed);
            return;
        }
        ViolationError.unless(
                leads,
                "I5",
                "member %s treats zxid %x as committed, but the last committed zxid is %x",
                member,
                committed,
                lastZxid());
        extend(member, committed, chain);
        listInForce.check(member, committed, chain);
    }

    private void extend(int member, long committed, long chain) {
        List<LogEntry> more = new ArrayList<>();
        long zxid = committed;
        long at = chain;
        while (zxid > decided.lastZxid()) {
            Link link = links.get(at);
            if (link == null) {
                throw new ViolationError(
                        "I2", String.format("member %s committed zxid %x, which no leader has proposed", member, zxid));
            }
            more.add(link.entry());
            zxid = link.zxidBefore();
            at = link.chainBefore();
        }
        ViolationError.unless(
                zxid == decided.lastZxid() && at == decided.lastChain(),
                "I2",
                "member %s committed zxid %x on top of a history that differs from the one committed up to zxid %x",
                member,
                committed,
                lastZxid());
        for (int i = more.size() - 1; i >= 0; i--) {
            decide(more.get(i));
            listInForce.onDecided(member, more.get(i), decided.lastChain());
        }
    }

    private void decide(LogEntry entry) {
        ViolationError.unless(
                Zxid.follows(entry.zxid(), lastZxid()),
                "I7",
                "%s was committed out of order, after zxid %x",
                entry,
                lastZxid());
        decided.add(entry);
        lastOfEpoch.put(Zxid.epoch(entry.zxid()), entry.zxid());
        TxnEntry txn = TxnEntry.decode(new WireReader(entry.bytes()));
        TxnHeader header = txn.header();
        ViolationError.unless(
                header.zxid() == entry.zxid(),
                "I3",
                "%s has a different zxid in its transaction header: %x",
                entry,
                header.zxid());
        boolean effective = header.type() != TxnType.ERROR && !(txn.txn() instanceof MultiTxn multi && multi.failed());
        if (effective && header.clientId() != 0 && header.type() != TxnType.CREATE_SESSION) {
            checkSession(header);
        }
        ApplyResult result = tree.apply(header, txn.txn(), paths);
        ViolationError.unless(
                !effective || result.err() == 0,
                "I12",
                "committed entry %s cannot be applied to the tree: %s",
                header,
                result);
        digests.put(entry.zxid(), tree.digest());
        lastOperations = txn.txn() instanceof MultiTxn multi
                ? multi.txns().stream().map(SubTxn::body).toList()
                : List.of(txn.txn());
        watchers.forEach(watcher -> watcher.accept(entry.zxid()));
        context.trace(0, decided.lastChain());
        if (header.type() == TxnType.CLOSE_SESSION) {
            long id = header.clientId();
            ended.add(id);
            ViolationError.unless(
                    tree.ephemeralsOf(id).isEmpty(),
                    "I9",
                    "session %x was closed, but its ephemeral znodes still exist",
                    id);
            sessions.closed(id, header.cxid() == 0, entry.zxid());
        } else if (header.type() == TxnType.MULTI) {
            context.reached(effective ? CoveragePoint.MULTI_APPLIED : CoveragePoint.MULTI_FAILED);
        }
    }

    /**
     * Checks that a write belongs to a session in the tree or to a local session, and that the session has not been
     * closed (rule G8).
     */
    private void checkSession(TxnHeader header) {
        long id = header.clientId();
        if (!tree.sessions().contains(id)) {
            ViolationError.unless(
                    localSessions && !ended.contains(id),
                    "G8",
                    "%s was committed for session %x, which is no longer open",
                    header,
                    id);
            context.reached(CoveragePoint.WRITE_OF_LOCAL_SESSION);
        }
    }

    /**
     * Checks that at each zxid, a serving member shows the state that results from the history up to that zxid (rules
     * I5, I8 and I13).
     */
    public void onServing(int member, ZxidDigest shown) {
        if (stopped) {
            return;
        }
        Long known = digests.get(shown.zxid());
        if (known == null) {
            throw new ViolationError(
                    "I5",
                    String.format(
                            "member %s serves the state at zxid %x, which is not in the committed history "
                                    + "(last zxid %x)",
                            member, shown.zxid(), lastZxid()));
        }
        long digest = known;
        ViolationError.unless(
                digest == shown.digest(),
                "I8",
                "member %s has digest %x at zxid %x, expected %x",
                member,
                shown.digest(),
                shown.zxid(),
                digest);
    }

    /** Returns whether the committed history results in this digest at this zxid. */
    public boolean hasDigest(long zxid, long digest) {
        return Long.valueOf(digest).equals(digests.get(zxid));
    }

    /**
     * Returns whether the history that ends at this zxid, identified by its hash, is a prefix of the committed history.
     */
    public boolean isDecided(long zxid, long chain) {
        return decided.chainAt(zxid) == chain;
    }

    /** Checks at the end of a run that every ephemeral znode belongs to an existing session (rule I9). */
    public void checkEphemerals() {
        for (long owner : tree.ephemeralOwners()) {
            ViolationError.unless(
                    tree.sessions().contains(owner),
                    "I9",
                    "ephemeral znodes belong to session %x, which does not exist",
                    owner);
        }
    }
}
