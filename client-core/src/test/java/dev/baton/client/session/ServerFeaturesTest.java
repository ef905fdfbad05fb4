package dev.baton.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.NotReadOnlyException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.client.session.MachineRig.Probe;
import dev.baton.client.session.MachineRig.Seen;
import dev.baton.client.session.MachineRig.Sent;
import dev.baton.data.Acl;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import dev.baton.wire.op.AddWatch;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.ReplyHeader;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the session state machine with servers that do not support some operations, or that answer them as older
 * releases do.
 */
class ServerFeaturesTest {
    private final MachineRig rig = MachineRig.connected();
    private final Seen watcher = new Seen();

    private Probe addWatch(AddWatchMode mode) {
        var kind = mode == AddWatchMode.PERSISTENT ? WatchUpdate.Kind.PERSISTENT : WatchUpdate.Kind.RECURSIVE;
        return rig.watch(kind, new AddWatch.Request("/a", mode.code()), "/a", watcher);
    }

    private Probe createContainer() {
        return rig.submit(
                "container", new CreateContainer.Request("/c", null, Acl.OPEN, CreateMode.CONTAINER.flag()), "/c");
    }

    private List<OpCode> sentOps() {
        return rig.sent.stream().map(Sent::op).toList();
    }

    private void serverCloses() {
        rig.sent.clear();
        rig.reconnect();
    }

    private void acceptWatch() {
        // The reply to addWatch has the error code as its body.
        rig.frame(new ReplyHeader(rig.nextSent().xid(), 5, 0), out -> out.writeInt(0));
    }

    @Test
    void aCreateInATransactionGetsTheStatThatTheServerOmits() {
        var create = new Create2.Request("/a-", new byte[3], Acl.OPEN, CreateMode.EPHEMERAL_SEQUENTIAL.flag());
        Probe transaction = rig.submit("multi", new Multi.Request(List.of(create)), null);

        rig.reply(
                rig.nextSent(),
                7,
                new Multi.Response(List.of(MultiResult.success(OpCode.CREATE, new Create.Response("/a-1")))));

        assertThat(((Multi.Response) transaction.result()).results().get(0).response())
                .isEqualTo(new Create2.Response("/a-1", new Stat(7, 7, 0, 0, 0, 0, 0, MachineRig.SESSION, 3, 0, 7)));
    }

    @Test
    void aRefusalThatOvertakesOtherRepliesFailsOnlyItsOperation() {
        Probe read = rig.get("/b");
        rig.nextSent();
        Probe watch = addWatch(AddWatchMode.PERSISTENT);

        rig.refuse(rig.nextSent(), -1, ErrorCode.UNIMPLEMENTED);
        rig.awaitDial();
        rig.up();
        rig.accept();

        assertThat(watch.error(UnimplementedException.class)).hasMessageContaining("persistent watches");
        addWatch(AddWatchMode.PERSISTENT).error(UnimplementedException.class);
        assertThat(sentOps()).containsExactly(OpCode.GET_DATA);
        assertThat(read.isOpen()).isTrue();
        assertThat(rig.log).containsOnlyOnce("warn");
    }

    @Test
    void aWatchManagerWithoutPersistentWatchesIsNamed() {
        Probe watch = addWatch(AddWatchMode.PERSISTENT);

        rig.refuse(rig.nextSent(), 5, ErrorCode.MARSHALLING_ERROR);

        assertThat(watch.error(UnimplementedException.class)).hasMessageContaining("WatchManagerOptimized");
    }

    @Test
    void aReadOnlyServerGetsNoRequestWhoseRejectionCouldOvertakeOtherReplies() {
        MachineRig readOnly =
                new MachineRig(MachineRig.config(List.of(new HostPort("a", 2181)), true, false, Long.MAX_VALUE, 42));
        readOnly.start();
        readOnly.up();
        readOnly.answerHandshake(
                new ConnectResponse(0, MachineRig.TIMEOUT_MILLIS, MachineRig.SESSION, MachineRig.PASSWORD, true));

        for (OpRequest rejected : List.of(new Sync.Request("/b"), new SetData.Request("/b", null, -1))) {
            readOnly.get("/b");
            Probe probe = readOnly.submit("rejected", rejected, "/b");
            Sent read = readOnly.nextSent();
            assertThat(readOnly.sent).isEmpty();

            readOnly.reply(read, 5, MachineRig.data());
            readOnly.refuse(readOnly.nextSent(), 5, ErrorCode.NOT_READ_ONLY);
            probe.error(NotReadOnlyException.class);
        }
    }

    private Probe write(int bytes) {
        return rig.submit("large", new SetData.Request("/b", new byte[bytes], -1), "/b");
    }

    @Test
    void aRequestThatIsTooLargeForTheServerStopsCostingTheConnection() {
        for (int i = 0; i < ServerFeatures.CLOSES_MAX; i++) {
            Probe lost = write(200_000);
            serverCloses();
            lost.error(OutcomeUnknownException.class);
        }

        assertThat(write(200_000).error(RequestTooLargeException.class)).hasMessageContaining("jute.maxbuffer");
        assertThat(rig.log).containsOnlyOnce("warn");
        assertThat(sentOps()).isEmpty();

        serverCloses(); // the server may have restarted with a higher size limit
        assertThat(write(200_000).isOpen()).isTrue();
    }

    private void idle(int seconds) {
        for (int i = 0; i < seconds; i++) {
            int pings = rig.pings;
            rig.pass(1_000);
            if (rig.pings > pings) {
                rig.pong(5);
            }
        }
    }

    @Test
    void theGuessThatASizeIsTooLargeExpiresLaterEachTime() {
        for (int i = 0; i < ServerFeatures.CLOSES_MAX; i++) {
            write(200_000);
            serverCloses();
        }
        idle(11);
        assertThat(write(200_000).isOpen()).isTrue();

        serverCloses();
        idle(11);
        write(200_000).error(RequestTooLargeException.class);

        idle(10);
        assertThat(write(200_000).isOpen()).isTrue();
    }

    @Test
    void aSizeThatAServerHasAcceptedIsNotBlamedForLostConnections() {
        write(200_000);
        rig.refuse(rig.nextSent(), 5, ErrorCode.NO_NODE);

        for (int i = 0; i <= ServerFeatures.CLOSES_MAX; i++) {
            assertThat(write(200_000).isOpen()).isTrue();
            serverCloses();
        }
    }

    @Test
    void aWriteAfterARefusalWaitsForTheNextConnection() {
        createContainer();
        rig.refuse(rig.nextSent(), -1, ErrorCode.UNIMPLEMENTED);

        Probe write = rig.set("/b");
        assertThat(sentOps()).isEmpty();
        serverCloses();

        assertThat(write.isOpen()).isTrue();
        assertThat(sentOps()).containsExactly(OpCode.SET_DATA);
    }

    @Test
    void closedConnectionsDoNotMakeAnOperationUnsupported() {
        Probe watch = addWatch(AddWatchMode.PERSISTENT);

        for (int i = 0; i < 20; i++) {
            serverCloses();
            assertThat(sentOps()).containsExactly(OpCode.ADD_WATCH);
        }
        acceptWatch();

        assertThat(watch.result()).isNotInstanceOf(Exception.class);
        assertThat(rig.log).doesNotContain("warn");
    }

    @Test
    void aContainerWhoseReplyIsLostIsNotCreatedAgain() {
        Probe container = createContainer();
        serverCloses();

        container.error(OutcomeUnknownException.class);
        assertThat(sentOps()).isEmpty();
    }

    @Test
    void aMissingOperationIsTriedAgainAfterTheServerRestarts() {
        createContainer();
        rig.refuse(rig.nextSent(), -1, ErrorCode.UNIMPLEMENTED);
        serverCloses();
        createContainer().error(UnimplementedException.class);

        serverCloses();
        createContainer();

        assertThat(sentOps()).containsExactly(OpCode.CREATE_CONTAINER);
    }

    @Test
    void closedConnectionsCauseNoWarningAboutTheServersVersion() {
        for (int i = 0; i < 20; i++) {
            rig.create("/a");
            serverCloses();
        }

        assertThat(rig.log).doesNotContain("warn");
    }

    @Test
    void onAServerWithOneModeForEachPathThePersistentWatchServesOneTimeWatchers() {
        addWatch(AddWatchMode.PERSISTENT);
        acceptWatch();
        Seen once = new Seen();

        rig.watchData("/a", once);
        rig.refuse(rig.nextSent(), 5, ErrorCode.MARSHALLING_ERROR);
        Sent read = rig.nextSent();
        rig.reply(read, 5, MachineRig.data());
        rig.event(WatchEventType.NODE_DATA_CHANGED, "/a", 6);

        assertThat(read.request()).isEqualTo(new GetData.Request("/a", false));
        assertThat(once.events).hasSize(1);
        assertThat(addWatch(AddWatchMode.PERSISTENT_RECURSIVE).error(UnimplementedException.class))
                .hasMessageContaining("ZooKeeper 3.9");
    }

    @Test
    void aServerWithSeparateModesIsAskedOnce() {
        addWatch(AddWatchMode.PERSISTENT);
        acceptWatch();

        rig.watchData("/a", new Seen());
        rig.refuse(rig.nextSent(), 5, ErrorCode.NO_WATCHER);
        addWatch(AddWatchMode.PERSISTENT_RECURSIVE);

        assertThat(rig.nextSent().request()).isEqualTo(new GetData.Request("/a", true));
        assertThat(sentOps()).containsExactly(OpCode.ADD_WATCH);
    }
}
