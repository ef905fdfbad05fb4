package dev.baton.server.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.TestConfigs;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A test driver for the ZAB core. It feeds events, collects the outputs as text, and has shortcuts to reach each phase.
 */
final class ZabProbe {
    static final long MILLI = 1_000_000;
    private static final long TICK = 500 * MILLI;

    final ZabMachine zab;
    private final long self;
    private final int voters;
    private final Ready ready = new RecordingReady();
    private final List<String> outputs = new ArrayList<>();
    private final List<StorageOp> storageOps = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private long now;
    private int learnerVersion = PeerVersion.APACHE;

    /** Creates voter {@code self} of the voters 1 to {@code voters}. If {@code self} is larger, it is an observer. */
    ZabProbe(long self, int voters, PersistentZabState state) {
        this(self, voters, state, ZabConfig.WindowLimits.DEFAULTS);
    }

    ZabProbe(long self, int voters, PersistentZabState state, ZabConfig.WindowLimits window) {
        this(self, voters, state, config -> config.withWindow(window));
    }

    ZabProbe(long self, int voters, PersistentZabState state, UnaryOperator<ZabConfig> change) {
        this.self = self;
        this.voters = voters;
        zab = new ZabMachine(change.apply(ZabConfig.of(self, TestConfigs.of(voters, 1), TICK, 10, 5)), state, ready);
        step(ZabMachine::start);
    }

    /** Creates a voter with the given configuration. */
    ZabProbe(ZabConfig config, PersistentZabState state) {
        self = config.self();
        voters = config.ensembleConfig().voters().size();
        zab = new ZabMachine(config, state, ready);
        step(ZabMachine::start);
    }

    /** Returns the state of a member without a snapshot, whose log has these zxids. */
    static PersistentZabState state(long accepted, long current, long... zxids) {
        ZxidRanges history = ZxidRanges.startingAt(0);
        LongStream.of(zxids).forEach(history::append);
        return new PersistentZabState(accepted, current, history);
    }

    static LogEntry entry(long epoch, long counter) {
        return new LogEntry(Zxid.of(epoch, counter), new byte[] {(byte) epoch, (byte) counter});
    }

    /** Feeds an event, and collects the outputs as a server does. */
    ZabProbe step(Consumer<ZabMachine> event) {
        zab.setTime(now);
        event.accept(zab);
        for (LogEntry entry = zab.pollEntry(); entry != null; entry = zab.pollEntry()) {
            outputs.add("apply " + Zxid.format(entry.zxid()));
        }
        for (Long learner = ready.pollSnapshotRequest(); learner != null; learner = ready.pollSnapshotRequest()) {
            outputs.add("snapshot to " + learner);
        }
        for (PeerMessage.Request sync = zab.pollSync(); sync != null; sync = zab.pollSync()) {
            outputs.add("synced " + sync.cxid());
        }
        while (zab.pollRoleChange() != null) {
            // Nothing to do: the outputs already record it.
        }
        ready.clear();
        zab.verify();
        return this;
    }

    /** Completes all operations of the storage thread. */
    ZabProbe persistAll() {
        long last = lane().stream().mapToLong(StorageOp::token).max().orElse(0);
        return step(core -> core.persisted(last));
    }

    ZabProbe from(long peer, PeerMessage message) {
        return step(core -> {
            if (core.received(peer, message)) {
                outputs.add("for the server from " + peer + ": " + message);
            }
        });
    }

    ZabProbe linkUp(long peer) {
        return step(core -> core.peerUp(peer, PeerConnectionType.QUORUM));
    }

    ZabProbe linkDown(long peer) {
        return step(core -> core.peerDown(peer, PeerConnectionType.QUORUM));
    }

    /** Advances time, firing every deadline along the way. */
    ZabProbe pass(long nanos) {
        long until = now + nanos;
        while (zab.nextDeadlineNanos() <= until) {
            now = Math.max(now, zab.nextDeadlineNanos());
            step(ZabMachine::deadline);
        }
        now = until;
        return this;
    }

    /** Finds an established leader, connects to it, and receives the epoch. Forgets the outputs of these steps. */
    ZabProbe follow(long leader, long epoch) {
        settle(leader, epoch);
        linkUp(leader);
        from(leader, new PeerMessage.LeaderInfo(Zxid.start(epoch), 0x10000, PeerVersion.APACHE));
        return forget();
    }

    /** Makes the other members report that member 3 leads. */
    ZabProbe elected3() {
        return settle(3, 7);
    }

    /**
     * Makes the other members report a leader. Pending disk operations complete first, since a member votes only after
     * that.
     */
    ZabProbe settle(long leader, long epoch) {
        persistAll();
        for (long voter = 1; voter <= voters; voter++) {
            if (voter != self) {
                PeerState state = voter == leader ? PeerState.LEADING : PeerState.FOLLOWING;
                from(voter, new PeerMessage.Election(new Notification(state, new Vote(leader, 0, 1, epoch), "")));
            }
        }
        return this;
    }

    /** Follows an established leader that has no new entries, until this member serves. */
    ZabProbe serveUnder(long leader, long epoch) {
        follow(leader, epoch);
        from(leader, new PeerMessage.Diff(zab.lastZxid()));
        from(leader, new PeerMessage.NewLeader(Zxid.start(epoch), ""));
        persistAll();
        from(leader, new PeerMessage.UpToDate());
        return forget();
    }

    /** Makes all other voters elect this member. */
    ZabProbe elected() {
        return elected(1);
    }

    /** Makes all other voters elect this member in the given round. */
    ZabProbe elected(long round) {
        Vote vote = new Vote(self, zab.lastZxid(), round, zab.status().currentEpoch());
        for (long voter = 1; voter <= voters; voter++) {
            if (voter != self) {
                from(voter, new PeerMessage.Election(new Notification(PeerState.LOOKING, vote, "")));
            }
        }
        return this;
    }

    /** Connects a learner with this history, which then acknowledges the leader's epoch. */
    ZabProbe promises(long learner, long accepted, long current, long last) {
        linkUp(learner);
        from(learner, info(learner, accepted));
        persistAll();
        return from(learner, new PeerMessage.AckEpoch((int) current, last));
    }

    PeerMessage.LearnerInfo info(long learner, long accepted) {
        return new PeerMessage.LearnerInfo(learner > voters, Zxid.start(accepted), learner, 0x10000, 0, learnerVersion);
    }

    /** Makes all learners that connect from now on announce this version. */
    ZabProbe withLearnerVersion(int version) {
        learnerVersion = version;
        return this;
    }

    /** Makes this member the serving leader of these learners, which have the same history. */
    ZabProbe serving(long... learners) {
        long accepted = zab.status().acceptedEpoch();
        long current = zab.status().currentEpoch();
        long last = zab.lastZxid();
        elected();
        for (long learner : learners) {
            promises(learner, accepted, current, last);
        }
        persistAll();
        for (long learner : learners) {
            from(learner, new PeerMessage.Ack(Zxid.start(zab.status().currentEpoch())));
        }
        persistAll();
        assertThat(zab.isServingLeader()).isTrue();
        return forget();
    }

    ZabProbe propose(LogEntry entry) {
        return step(core -> core.propose(entry));
    }

    ZabProbe propose(int count) {
        for (int i = 0; i < count; i++) {
            long zxid = zab.nextZxid();
            propose(entry(Zxid.epoch(zxid), Zxid.counter(zxid)));
        }
        return this;
    }

    /** Returns the outputs since the last call as text. Zxids are hexadecimal. */
    List<String> take() {
        List<String> taken = List.copyOf(outputs);
        outputs.clear();
        return taken;
    }

    ZabProbe forget() {
        outputs.clear();
        return this;
    }

    /** Returns all warnings for the operator. */
    List<String> warnings() {
        return warnings;
    }

    /** Returns all informational messages for the operator. */
    List<String> notices() {
        return notices;
    }

    /** Returns what this member has last stored about its ensemble. */
    EnsembleRecord storedEnsemble() {
        return storageOps.stream()
                .filter(op -> op.kind() == StorageOp.Kind.SAVE_ENSEMBLE)
                .map(op -> ((StorageOp.SaveEnsemble) op).ensemble())
                .reduce(EnsembleRecord.NONE, (before, last) -> last);
    }

    /** Returns all storage operations with a token, in order. */
    List<StorageOp> lane() {
        return storageOps.stream()
                .filter(op -> op.token() != StorageOp.NO_TOKEN)
                .toList();
    }

    /**
     * Records the ZAB state machine's outputs in the order in which they are produced. Each message includes the token
     * of the storage operation that it waits for.
     */
    private final class RecordingReady extends Ready {
        @Override
        public void add(StorageOp op) {
            storageOps.add(op);
            String token = "#" + op.token();
            if (op instanceof StorageOp.Append append) {
                outputs.add(token + " persist " + Zxid.format(append.zxid()));
            } else if (op instanceof StorageOp.SetEpochs epochs) {
                outputs.add(token + " accepted=" + epochs.accepted() + " current=" + epochs.current());
            } else if (op instanceof StorageOp.Truncate truncate) {
                outputs.add(token + " truncate " + Zxid.format(truncate.zxid()));
            } else if (op instanceof StorageOp.InstallSnapshot install) {
                outputs.add(token + " install " + Zxid.format(install.zxid()));
            }
        }

        @Override
        public void add(PeerCommand command) {
            long peer = command.peer();
            if (command instanceof PeerCommand.Send send) {
                addAfter(0, send);
            } else if (command instanceof PeerCommand.Disconnect disconnect) {
                outputs.add("disconnect " + peer + " " + disconnect.reason());
            } else if (command instanceof PeerCommand.StreamLog log) {
                outputs.add(
                        "log to " + peer + ": " + Zxid.format(log.afterZxid()) + " to " + Zxid.format(log.upToZxid()));
            } else {
                outputs.add("connect " + ((PeerCommand.Connect) command).peer());
            }
        }

        @Override
        void addAfter(long token, PeerCommand.Send send) {
            outputs.add("to " + send.peer() + ": " + message(send.message()) + (token == 0 ? "" : " after #" + token));
        }

        @Override
        void add(EnsembleConfigChange change) {
            outputs.add("configure " + TestConfigs.describe(change.active())
                    + (change.pending() == null ? "" : " pending " + TestConfigs.describe(change.pending())));
        }

        @Override
        protected void reportRole(RoleChange change) {
            outputs.add(change.role() + " " + change.phase() + " " + change.reason());
        }

        @Override
        protected void reportProblem(Severity severity, String text) {
            if (severity == Severity.WARN) {
                warnings.add(text);
            } else if (severity == Severity.INFO) {
                notices.add(text);
            }
        }

        @Override
        protected void reportLeaderMove(long to, String problem) {
            outputs.add(problem == null ? "moved to " + to : "not moved to " + to + ": " + problem);
        }
    }

    private static String message(PeerMessage message) {
        return switch (message.kind()) {
            case ELECTION -> ((PeerMessage.Election) message).notification().toString();
            case ACK_EPOCH ->
                "ACKEPOCH " + ((PeerMessage.AckEpoch) message).currentEpoch() + " "
                        + Zxid.format(((PeerMessage.AckEpoch) message).lastZxid());
            case DIFF -> "DIFF " + Zxid.format(((PeerMessage.Diff) message).zxid());
            case TRUNC -> "TRUNC " + Zxid.format(((PeerMessage.Trunc) message).zxid());
            case NEW_LEADER -> "NEWLEADER " + Zxid.format(((PeerMessage.NewLeader) message).zxid());
            case UP_TO_DATE -> "UPTODATE";
            case PROPOSAL ->
                "PROPOSAL "
                        + Zxid.format(((PeerMessage.Proposal) message).entry().zxid());
            case INFORM ->
                "INFORM " + Zxid.format(((PeerMessage.Inform) message).entry().zxid());
            case ACK -> "ACK " + Zxid.format(((PeerMessage.Ack) message).zxid());
            case COMMIT -> "COMMIT " + Zxid.format(((PeerMessage.Commit) message).zxid());
            case LEADER_INFO -> "LEADERINFO " + Zxid.format(((PeerMessage.LeaderInfo) message).zxid());
            case PING -> "PING";
            case SYNC -> "SYNC";
            default -> message.toString();
        };
    }

    /** Returns the state of a member that starts for the first time. */
    static PersistentZabState firstStart() {
        return new PersistentZabState(0, 0, ZxidRanges.startingAt(0));
    }
}
