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
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** A core for tests. It feeds inputs, collects outputs as text, and takes the usual steps to a phase. */
final class ZabProbe {
    static final long MILLI = 1_000_000;
    private static final long TICK = 500 * MILLI;

    final ZabMachine zab;
    private final long self;
    private final int voters;
    private final ZabOutbox outbox = new ZabOutbox();
    private final List<ZabOutput> orders = new ArrayList<>();
    private final List<ZabOutput> all = new ArrayList<>();
    private long now;
    private long lastToken;
    private int learnerFeatures = PeerFeatures.NONE;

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
        zab = new ZabMachine(change.apply(ZabConfig.of(self, TestConfigs.of(voters, 1), TICK, 10, 5)), state);
        step(new ZabInput.Start());
    }

    /** Creates a voter with the given configuration. */
    ZabProbe(ZabConfig config, PersistentZabState state) {
        self = config.self();
        voters = config.ensembleConfig().voters().size();
        zab = new ZabMachine(config, state);
        step(new ZabInput.Start());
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

    ZabProbe step(ZabInput input) {
        outbox.clear();
        zab.step(input, now, outbox);
        zab.verify();
        for (ZabOutput order : outbox.outputs()) {
            lastToken = Math.max(lastToken, token(order));
            orders.add(order);
            all.add(order);
        }
        return this;
    }

    /** Completes all operations of the storage thread. */
    ZabProbe persistAll() {
        return step(new ZabInput.Persisted(lastToken));
    }

    ZabProbe from(long peer, PeerMessage message) {
        return step(new ZabInput.FromPeer(peer, message));
    }

    ZabProbe linkUp(long peer) {
        return step(new ZabInput.PeerUp(peer, PeerConnectionType.QUORUM));
    }

    ZabProbe linkDown(long peer) {
        return step(new ZabInput.PeerDown(peer, PeerConnectionType.QUORUM));
    }

    /** Lets time pass, and sends every deadline on the way. */
    ZabProbe pass(long nanos) {
        long until = now + nanos;
        while (zab.nextDeadlineNanos() <= until) {
            now = Math.max(now, zab.nextDeadlineNanos());
            step(new ZabInput.Deadline());
        }
        now = until;
        return this;
    }

    /** Finds an established leader, connects to it, and receives the epoch. Forgets the outputs of these steps. */
    ZabProbe follow(long leader, long epoch) {
        settle(leader, epoch);
        linkUp(leader);
        from(leader, new PeerMessage.LeaderInfo(Zxid.start(epoch), 0x10000, PeerFeatures.NONE));
        return forget();
    }

    /** Lets the other members report that member 3 leads. */
    ZabProbe elected3() {
        return settle(3, 7);
    }

    /** Lets the other members report a leader. The disk completes everything first, since a member votes only then. */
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

    /** Lets all other voters elect this member. */
    ZabProbe elected() {
        return elected(1);
    }

    /** Lets all other voters elect this member in the round {@code round}. */
    ZabProbe elected(long round) {
        Vote vote = new Vote(self, zab.lastZxid(), round, zab.currentEpoch());
        for (long voter = 1; voter <= voters; voter++) {
            if (voter != self) {
                from(voter, new PeerMessage.Election(new Notification(PeerState.LOOKING, vote, "")));
            }
        }
        return this;
    }

    /** Connects a learner with this history. It promises the epoch of the leader. */
    ZabProbe promises(long learner, long accepted, long current, long last) {
        linkUp(learner);
        from(learner, info(learner, accepted));
        persistAll();
        return from(learner, new PeerMessage.AckEpoch((int) current, last));
    }

    PeerMessage.LearnerInfo info(long learner, long accepted) {
        return new PeerMessage.LearnerInfo(
                learner > voters, Zxid.start(accepted), learner, 0x10000, 0, learnerFeatures);
    }

    /** Makes all learners that connect from now on announce these features. */
    ZabProbe withLearnerFeatures(int features) {
        learnerFeatures = features;
        return this;
    }

    /** Makes this member the serving leader of these learners, which have the same history. */
    ZabProbe serving(long... learners) {
        long accepted = zab.acceptedEpoch();
        long current = zab.currentEpoch();
        long last = zab.lastZxid();
        elected();
        for (long learner : learners) {
            promises(learner, accepted, current, last);
        }
        persistAll();
        for (long learner : learners) {
            from(learner, new PeerMessage.Ack(Zxid.start(zab.currentEpoch())));
        }
        persistAll();
        assertThat(zab.isServingLeader()).isTrue();
        return forget();
    }

    ZabProbe propose(int count) {
        for (int i = 0; i < count; i++) {
            long zxid = zab.nextZxid();
            step(new ZabInput.Propose(entry(Zxid.epoch(zxid), Zxid.counter(zxid))));
        }
        return this;
    }

    /** Returns the outputs since the last call as text, without traces. */
    List<String> take() {
        List<String> text = orders.stream()
                .filter(order -> order.kind() != ZabOutput.Kind.TRACE)
                .filter(order -> order.kind() != ZabOutput.Kind.SAVE_ENSEMBLE)
                .map(ZabProbe::describe)
                .toList();
        orders.clear();
        return text;
    }

    ZabProbe forget() {
        orders.clear();
        return this;
    }

    /** Returns all warnings for the operator. */
    List<String> warnings() {
        return all.stream()
                .filter(order ->
                        order instanceof ZabOutput.Trace trace && trace.severity() == ZabOutput.Trace.Severity.WARN)
                .map(order -> ((ZabOutput.Trace) order).event())
                .toList();
    }

    /** Returns what this member has last stored about its ensemble. */
    EnsembleRecord storedEnsemble() {
        return all.stream()
                .filter(order -> order.kind() == ZabOutput.Kind.SAVE_ENSEMBLE)
                .map(order -> ((ZabOutput.SaveEnsemble) order).ensemble())
                .reduce(EnsembleRecord.NONE, (before, last) -> last);
    }

    /** Returns all outputs for the storage thread, in order. */
    List<ZabOutput> lane() {
        return all.stream().filter(order -> token(order) > 0).toList();
    }

    private static long token(ZabOutput order) {
        return switch (order.kind()) {
            case PERSIST -> ((ZabOutput.Persist) order).token();
            case SET_EPOCHS -> ((ZabOutput.SetEpochs) order).token();
            case TRUNCATE -> ((ZabOutput.Truncate) order).token();
            case INSTALL_SNAPSHOT -> ((ZabOutput.InstallSnapshot) order).token();
            default -> 0;
        };
    }

    /** Describes an output, with zxids in hexadecimal. Tokens appear only if a message waits for them. */
    private static String describe(ZabOutput order) {
        return switch (order.kind()) {
            case SEND -> {
                ZabOutput.Send send = (ZabOutput.Send) order;
                yield "to " + send.to() + ": " + message(send.message())
                        + (send.after() == 0 ? "" : " after #" + send.after());
            }
            case PERSIST -> {
                ZabOutput.Persist persist = (ZabOutput.Persist) order;
                yield "#" + persist.token() + " persist "
                        + Zxid.format(persist.entry().zxid());
            }
            case SET_EPOCHS -> {
                ZabOutput.SetEpochs epochs = (ZabOutput.SetEpochs) order;
                yield "#" + epochs.token() + " accepted=" + epochs.accepted() + " current=" + epochs.current();
            }
            case TRUNCATE -> {
                ZabOutput.Truncate truncate = (ZabOutput.Truncate) order;
                yield "#" + truncate.token() + " truncate " + Zxid.format(truncate.zxid());
            }
            case INSTALL_SNAPSHOT -> {
                ZabOutput.InstallSnapshot install = (ZabOutput.InstallSnapshot) order;
                yield "#" + install.token() + " install " + Zxid.format(install.zxid());
            }
            case COMMIT ->
                "apply " + Zxid.format(((ZabOutput.Commit) order).entry().zxid());
            case CONNECT -> "connect " + ((ZabOutput.Connect) order).to();
            case DISCONNECT ->
                "disconnect " + ((ZabOutput.Disconnect) order).peer() + " " + ((ZabOutput.Disconnect) order).reason();
            case ROLE_CHANGED -> {
                ZabOutput.RoleChanged role = (ZabOutput.RoleChanged) order;
                yield role.role() + " " + role.phase() + " " + role.reason();
            }
            case CONFIGURE -> {
                ZabOutput.Configure configure = (ZabOutput.Configure) order;
                yield "configure " + TestConfigs.describe(configure.active())
                        + (configure.pending() == null ? "" : " pending " + TestConfigs.describe(configure.pending()));
            }
            case SYNCED -> "synced " + ((ZabOutput.Synced) order).request().cxid();
            case HALT -> "halt " + ((ZabOutput.Halt) order).reason();
            case START_SYNC, RECEIVED, TRACE, SAVE_ENSEMBLE, LEADER_MOVE_ENDED -> order.toString();
        };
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
}
