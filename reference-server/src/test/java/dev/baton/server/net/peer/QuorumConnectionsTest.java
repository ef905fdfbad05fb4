package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.log.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the connections between a leader and its learners. For some members, the test writes and reads the bytes itself. */
class QuorumConnectionsTest extends PeerSuite {
    // ---- leader and learner ----

    private record Pair(TestPeer leader, TestPeer learner) {}

    private Pair pair() throws IOException {
        TestPeer leader = member(3);
        TestPeer learner = member(1);
        learner.order(new PeerCommand.Connect(3, 0));
        learner.awaitTold(up(3, PeerConnectionType.QUORUM));
        learner.send(3, learner(1));
        leader.awaitTold(event(listener -> listener.received(1, learner(1))));
        assertThat(leader.told)
                .containsExactly(up(1, PeerConnectionType.QUORUM), event(listener -> listener.received(1, learner(1))));
        return new Pair(leader, learner);
    }

    @Test
    void packetsCrossInOrder() throws IOException {
        Pair pair = pair();
        PeerMessage ping = new PeerMessage.Ping(7);
        PeerMessage proposal = new PeerMessage.Proposal(new LogEntry(8, new byte[100_000]));

        pair.leader.order(
                new PeerCommand.Send(1, ping),
                new PeerCommand.Send(1, proposal),
                new PeerCommand.Send(1, new PeerMessage.Commit(8)));
        pair.learner.send(3, new PeerMessage.Ack(8));

        pair.learner.awaitTold(event(listener -> listener.received(3, new PeerMessage.Commit(8))));
        assertThat(pair.learner.told.removeIf(told -> told.is("transferProgress")))
                .as("a part of the large proposal counts as a sign of life")
                .isTrue();
        assertThat(pair.learner.told)
                .containsExactly(
                        up(3, PeerConnectionType.QUORUM),
                        event(listener -> listener.received(3, ping)),
                        event(listener -> listener.received(3, proposal)),
                        event(listener -> listener.received(3, new PeerMessage.Commit(8))));
        pair.leader.awaitTold(event(listener -> listener.received(1, new PeerMessage.Ack(8))));
    }

    @Test
    void onlyTheOtherMemberReceivesAnEventAfterADisconnect() throws IOException {
        Pair pair = pair();
        pair.leader.order(
                new PeerCommand.Send(1, new PeerMessage.UpToDate()),
                new PeerCommand.Disconnect(1, TransitionReason.LEARNER_SILENT));

        pair.learner.awaitTold(down(3, PeerConnectionType.QUORUM));
        assertThat(pair.learner.told).contains(event(listener -> listener.received(3, new PeerMessage.UpToDate())));
        assertThat(pair.leader.told).doesNotContain(down(1, PeerConnectionType.QUORUM));
    }

    @Test
    void anUnreachableLeaderIsReportedAsDown() throws IOException {
        TestPeer one = member(1);
        one.order(new PeerCommand.Connect(3, 0));
        one.awaitTold(down(3, PeerConnectionType.QUORUM));
        assertThat(one.told).endsWith(down(3, PeerConnectionType.QUORUM)).hasSize(2);
    }

    @Test
    void aCancelledAttemptIsNotReported() throws IOException {
        TestPeer three = member(3);
        TestPeer one = member(1);
        one.order(
                new PeerCommand.Connect(3, 0),
                new PeerCommand.Disconnect(3, TransitionReason.LEFT),
                new PeerCommand.Connect(2, 0));
        one.awaitTold(down(2, PeerConnectionType.QUORUM));
        assertThat(one.told).endsWith(down(2, PeerConnectionType.QUORUM)).hasSize(2);
        assertThat(three.told).isEmpty();
    }

    @Test
    void whoFollowsTakesNoLearners() throws IOException {
        Pair pair = pair();
        Socket two = call(members.get(1L).quorumPort());
        two.getOutputStream().write(packet(learner(2)));
        assertEnds(two);
        assertThat(pair.learner.network.refusedCount(PeerRefusalReason.NOT_LEADING))
                .isEqualTo(1);
        assertThat(pair.learner.told).containsExactly(up(3, PeerConnectionType.QUORUM));
    }

    @Test
    void aLearnerThatComesAgainTakesItsOwnPlace() throws IOException {
        Pair pair = pair();
        Socket again = call(members.get(3L).quorumPort());
        again.getOutputStream().write(packet(learner(1)));

        pair.learner.awaitTold(down(3, PeerConnectionType.QUORUM));
        pair.leader.awaitTold(told -> told.size() == 5);
        assertThat(pair.leader.told.subList(2, 5))
                .containsExactly(
                        down(1, PeerConnectionType.QUORUM),
                        up(1, PeerConnectionType.QUORUM),
                        event(listener -> listener.received(1, learner(1))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000000b" + "0000000000000000" + "7fffffff",
                "0000000b" + "0000000000000000" + "00002000",
                "00000003" + "0000000000000001" + "ffffffff" + "ffffffff",
                "ffffffffffffffffffffffffffffffffffffffff"
            })
    void garbageInsteadOfALearnerIsTurnedAway(String hex) throws IOException {
        TestPeer three = member(3);
        Socket socket = call(members.get(3L).quorumPort());
        socket.getOutputStream().write(HexFormat.of().parseHex(hex));
        assertEnds(socket);
        assertThat(three.network.refusedCount(PeerRefusalReason.BAD_HELLO)).isEqualTo(1);
        assertThat(three.told).isEmpty();
    }

    @Test
    void aStrangerIsNoLearnerAndAKnownOneMayNotSendMoreThanTheLimit() throws IOException {
        TestPeer three = member(3);
        Socket nine = call(members.get(3L).quorumPort());
        nine.getOutputStream().write(packet(learner(9)));
        assertEnds(nine);
        assertThat(three.network.refusedCount(PeerRefusalReason.UNLISTED)).isEqualTo(1);

        Socket one = call(members.get(3L).quorumPort());
        one.getOutputStream().write(packet(learner(1)));
        one.getOutputStream().write(HexFormat.of().parseHex("00000001" + "ffffffffffffffff" + "00100001"));
        assertEnds(one);
        three.awaitTold(down(1, PeerConnectionType.QUORUM));
        assertThat(three.network.refusedCount(PeerRefusalReason.BAD_PACKET)).isEqualTo(1);
    }

    @Test
    void theLogIsStreamedInSlicesAndNothingIsLeftOpen() throws IOException {
        Pair pair = pair();
        int count = 2_000;
        pair.leader.order(new PeerCommand.StreamLog(1, 10, 10 + count));

        pair.leader.awaitTold(event(listener -> listener.logStreamed(1, 10 + count, true)));
        pair.learner.awaitTold(event(listener -> listener.received(3, new PeerMessage.Commit(10 + count))));
        List<PeerEvent> expected = new ArrayList<>(List.of(up(3, PeerConnectionType.QUORUM)));
        for (long zxid = 11; zxid <= 10 + count; zxid++) {
            LogEntry entry = new LogEntry(zxid, FakeStorage.entry(zxid));
            expected.add(event(listener -> listener.received(3, new PeerMessage.Proposal(entry))));
            expected.add(event(listener -> listener.received(3, new PeerMessage.Commit(entry.zxid()))));
        }
        pair.learner.told.removeIf(told -> told.is("transferProgress"));
        assertThat(pair.learner.told.size()).isEqualTo(expected.size());
        assertThat(pair.learner.told.equals(expected)).isTrue();
        await().atMost(LIMIT).until(() -> pair.leader.storage.openCursors.get() == 0);
    }

    @Test
    void reportsAnUnreadableLogAndClosesTheLogOfAClosedConnection() throws IOException {
        Pair pair = pair();
        pair.leader.storage.logBroken = true;
        pair.leader.order(new PeerCommand.StreamLog(1, 10, 20));
        pair.leader.awaitTold(event(listener -> listener.logStreamed(1, 10, false)));
        pair.leader.storage.logBroken = false;

        Socket stuck = call(members.get(3L).quorumPort());
        stuck.getOutputStream().write(packet(learner(2)));
        pair.leader.awaitTold(up(2, PeerConnectionType.QUORUM));
        pair.leader.order(new PeerCommand.StreamLog(2, 0, 1_000_000));
        pair.leader.awaitTold(event(listener -> listener.congested(2, true)));
        stuck.close();
        pair.leader.awaitTold(down(2, PeerConnectionType.QUORUM));
        await().atMost(LIMIT).until(() -> pair.leader.storage.openCursors.get() == 0);
    }

    @Test
    void aLearnerThatReadsSlowlyIsCongestedUntilItHasRead() throws IOException {
        TestPeer three = member(3);
        Socket one = call(members.get(3L).quorumPort());
        one.getOutputStream().write(packet(learner(1)));
        three.awaitTold(up(1, PeerConnectionType.QUORUM));
        PeerMessage proposal = new PeerMessage.Proposal(new LogEntry(8, new byte[1 << 19]));
        int sent = 0;
        while (!three.told.contains(event(listener -> listener.congested(1, true))) && sent < 1_000) {
            three.send(1, proposal);
            three.run(() -> {});
            sent++;
        }
        three.awaitTold(event(listener -> listener.congested(1, true)));

        InputStream in = one.getInputStream();
        byte[] expected = packet(proposal);
        for (int i = 0; i < sent; i++) {
            assertThat(in.readNBytes(expected.length).length).isEqualTo(expected.length);
        }
        three.awaitTold(event(listener -> listener.congested(1, false)));
    }

    // ---- snapshots ----

    @Test
    void aSnapshotIsStreamedBetweenPackets() throws IOException {
        Pair pair = pair();
        byte[] body = CapturedSnap.body();
        List<PeerCommand> commands = new ArrayList<>(List.of(new PeerCommand.SnapshotBegin(1, 5)));
        for (int at = 0; at < body.length; at += 100) {
            commands.add(new PeerCommand.SnapshotBytes(
                    1, java.util.Arrays.copyOfRange(body, at, Math.min(body.length, at + 100))));
        }
        commands.add(new PeerCommand.SnapshotEnd(1));
        commands.add(new PeerCommand.Send(1, new PeerMessage.NewLeader(6, "text")));
        pair.leader.order(commands.toArray(PeerCommand[]::new));

        pair.learner.awaitTold(event(listener -> listener.snapshotReceived(3, 5)));
        pair.learner.awaitTold(event(listener -> listener.received(3, new PeerMessage.NewLeader(6, "text"))));
        assertThat(pair.learner.told.get(1))
                .isEqualTo(event(listener -> listener.received(3, new PeerMessage.Snap(5))));
        FakeStorage.Transfer transfer = pair.learner.storage.transfers.get(0);
        assertThat(transfer.bytes.toByteArray()).isEqualTo(body);
        assertThat(transfer.finished).isTrue();
    }

    @Test
    void aCapturedLeaderIsUnderstoodWhateverTheSizeOfTheReads() throws IOException {
        ServerSocket three = played(members.get(3L).quorumPort());
        TestPeer one = member(1);
        one.order(new PeerCommand.Connect(3, 0));
        try (Socket learner = three.accept()) {
            learner.setTcpNoDelay(true);
            byte[] stream = CapturedSnap.leaderBytes();
            int size = 1;
            for (int at = 0; at < stream.length; at += size) {
                size = size % 13 + 1;
                learner.getOutputStream().write(stream, at, Math.min(size, stream.length - at));
            }
            one.awaitTold(told ->
                    told.stream().anyMatch(t -> t.is("received") && t.detail() instanceof PeerMessage.UpToDate));
        }
        one.awaitTold(down(3, PeerConnectionType.QUORUM));
        assertThat(one.storage.transfers.get(0).bytes.toByteArray()).isEqualTo(CapturedSnap.body());
        List<PeerMessage.Kind> kinds = one.told.stream()
                .filter(t -> t.is("received"))
                .map(t -> ((PeerMessage) t.detail()).kind())
                .limit(4)
                .toList();
        assertThat(kinds)
                .containsExactly(
                        PeerMessage.Kind.LEADER_INFO,
                        PeerMessage.Kind.SNAP,
                        PeerMessage.Kind.NEW_LEADER,
                        PeerMessage.Kind.UP_TO_DATE);
    }

    @Test
    void aSnapshotThatBreaksOffIsForgotten() throws IOException {
        Pair pair = pair();
        byte[] body = CapturedSnap.body();
        pair.leader.order(
                new PeerCommand.SnapshotBegin(1, 5),
                new PeerCommand.SnapshotBytes(1, java.util.Arrays.copyOf(body, body.length / 2)),
                new PeerCommand.Disconnect(1, TransitionReason.LEFT));

        pair.learner.awaitTold(down(3, PeerConnectionType.QUORUM));
        FakeStorage.Transfer transfer = pair.learner.storage.transfers.get(0);
        assertThat(transfer.aborted).isTrue();
        assertThat(transfer.finished).isFalse();
    }

    @Test
    void aSnapshotThatIsNoneBreaksTheConnection() throws IOException {
        Pair pair = pair();
        pair.leader.order(
                new PeerCommand.SnapshotBegin(1, 5), new PeerCommand.SnapshotBytes(1, new byte[] {-1, -1, -1, -1}));

        pair.learner.awaitTold(down(3, PeerConnectionType.QUORUM));
        assertThat(pair.learner.network.refusedCount(PeerRefusalReason.BAD_PACKET))
                .isEqualTo(1);
        assertThat(pair.learner.storage.transfers.get(0).aborted).isTrue();
    }

    /** A snapshot sent by a learner must not reach the storage, or a learner could fill its leader's disk. */
    @Test
    void aSnapshotFromALearnerDoesNotReachTheStorage() throws IOException {
        Pair pair = pair();
        pair.learner.order(new PeerCommand.SnapshotBegin(3, 5));

        pair.leader.awaitTold(event(listener -> listener.received(1, new PeerMessage.Snap(5))));
        pair.leader.run(() -> {});
        assertThat(pair.leader.storage.transfers).isEmpty();
    }
}
