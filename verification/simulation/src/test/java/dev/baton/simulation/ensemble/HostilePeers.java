package dev.baton.simulation.ensemble;

import dev.baton.server.statemachine.HostileRecords;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpKind;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The other members of an ensemble, all controlled by an attacker. They mostly follow the protocol, so that the honest
 * member reaches every phase, but also send invalid messages, and valid ones in the wrong phase.
 */
final class HostilePeers {
    private static final int PROTOCOL = PeerMessage.LearnerInfo.PROTOCOL_VERSION;

    private final Ensemble ensemble;
    private final SimServer target;
    private final Random random;
    private final HostileRecords records;

    /** A hostile member, and the messages that the protocol expects from it next. */
    private record Peer(HostileMember member, ArrayDeque<PeerMessage> due) {}

    private final List<Peer> peers = new ArrayList<>();

    private ScriptedClient client;
    private long candidate;
    private long epoch;
    private long last;

    HostilePeers(Ensemble ensemble, SimServer target, Random random) {
        this.ensemble = ensemble;
        this.target = target;
        this.random = random;
        records = new HostileRecords(random);
        candidate = 1 + random.nextInt(3);
        for (SimServer server : ensemble.servers()) {
            if (server != target) {
                ArrayDeque<PeerMessage> due = new ArrayDeque<>();
                HostileMember member = ensemble.takeOver(server, heard -> answer(due, heard));
                member.connect(target, Network.ELECTION_PORT);
                peers.add(new Peer(member, due));
            }
        }
    }

    /** Makes one of the hostile members send a message. */
    void act() {
        Peer peer = peers.get(random.nextInt(peers.size()));
        HostileMember member = peer.member();
        ArrayDeque<PeerMessage> due = peer.due();
        switch (random.nextInt(40)) {
            case 0 -> member.connect(target, port());
            case 1 -> member.disconnect(target, port());
            case 2 -> candidate = 1 + random.nextInt(3);
            case 3, 4, 5 -> send(member, records.any(PeerMessage.class));
            case 6 -> due.poll();
            case 7 -> due.addLast(records.any(PeerMessage.class));
            case 8 -> learn(member, due);
            case 9, 10 -> useService();
            default -> {
                if (!due.isEmpty()) {
                    send(member, due.poll());
                } else if (target.isPretender() && !member.isConnected(target, Network.QUORUM_PORT)) {
                    learn(member, due);
                }
            }
        }
    }

    /** Makes a client send a request to the honest member, if it is serving. */
    private void useService() {
        if (client == null || client.closed) {
            client = target.isServing()
                    ? ensemble.begin(target, new ConnectRequest(0, 0, 2_000, 0, new byte[16], false), 0)
                    : null;
        } else if (client.isConnected()) {
            records.learn(client.id());
            OpRequest request = records.request();
            boolean ordered = request != null && request.op().spec().kind() != OpKind.CONNECTION;
            if (ordered && request.op() != OpCode.PING) {
                client.send(request);
            }
        }
    }

    private int port() {
        return random.nextBoolean() ? Network.ELECTION_PORT : Network.QUORUM_PORT;
    }

    /** Connects to the honest member as a learner. */
    private void learn(HostileMember member, ArrayDeque<PeerMessage> due) {
        due.clear();
        member.connect(target, Network.QUORUM_PORT);
        due.add(new PeerMessage.LearnerInfo(
                random.nextInt(8) == 0,
                Zxid.start(epoch),
                member.address(),
                PROTOCOL,
                0,
                peerVersion(),
                EnsembleId.NONE,
                random.nextInt(2)));
    }

    private int peerVersion() {
        return random.nextInt(3) > 0 ? PeerVersion.CURRENT : random.nextInt(4) - 1;
    }

    /** Sends a message, sometimes with corrupted bytes. */
    private void send(HostileMember member, PeerMessage message) {
        byte[] bytes = HostileMember.encode(message);
        member.send(target, HostileMember.portOf(message), random.nextInt(20) == 0 ? records.corrupted(bytes) : bytes);
    }

    /** Queues the correct responses to a message from the honest member. */
    private void answer(ArrayDeque<PeerMessage> due, PeerMessage heard) {
        switch (heard.kind()) {
            case ELECTION -> vote(due, ((PeerMessage.Election) heard).notification());
            case LEARNER_INFO -> {
                epoch = ((PeerMessage.LearnerInfo) heard).acceptedEpoch() + 1;
                due.add(new PeerMessage.LeaderInfo(Zxid.start(epoch), PROTOCOL, peerVersion(), EnsembleId.NONE));
            }
            case ACK_EPOCH -> synchronize(due, ((PeerMessage.AckEpoch) heard).lastZxid());
            case ACK -> acknowledged(due, ((PeerMessage.Ack) heard).zxid());
            case LEADER_INFO -> {
                epoch = ((PeerMessage.LeaderInfo) heard).epoch();
                records.learn(Zxid.start(epoch));
                due.add(new PeerMessage.AckEpoch(0, random.nextBoolean() ? 0 : records.number()));
            }
            case NEW_LEADER -> due.add(new PeerMessage.Ack(((PeerMessage.NewLeader) heard).zxid()));
            case PROPOSAL -> {
                last = ((PeerMessage.Proposal) heard).entry().zxid();
                records.learn(last);
                due.add(new PeerMessage.Ack(last));
            }
            case PING -> due.add(new PeerMessage.Pong(last, List.of()));
            case UP_TO_DATE -> due.add(records.any(PeerMessage.Request.class));
            case REQUEST -> {
                PeerMessage.Request request = (PeerMessage.Request) heard;
                records.learn(request.sessionId());
                propose(due);
            }
            default -> {
                // Other messages need no response.
            }
        }
    }

    private void vote(ArrayDeque<PeerMessage> due, Notification heard) {
        Vote vote = heard.vote();
        records.learn(vote.zxid());
        records.learn(vote.round());
        if (heard.state() == PeerState.LOOKING) {
            boolean own = candidate == target.address() && vote.leader() == target.address();
            Vote given = own ? vote : new Vote(candidate, Long.MAX_VALUE >> 2, vote.round(), vote.peerEpoch());
            due.clear();
            due.add(new PeerMessage.Election(new Notification(PeerState.LOOKING, given, "")));
        }
    }

    private void synchronize(ArrayDeque<PeerMessage> due, long lastZxid) {
        last = lastZxid;
        switch (random.nextInt(4)) {
            case 0 -> {
                last = random.nextBoolean() ? records.number() : lastZxid + 5;
                due.add(new PeerMessage.Snap(last));
            }
            case 1 -> {
                last = random.nextBoolean() ? records.number() : lastZxid;
                due.add(new PeerMessage.Trunc(last));
            }
            default -> due.add(new PeerMessage.Diff(lastZxid));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            propose(due);
        }
        due.add(new PeerMessage.NewLeader(Zxid.start(epoch), ""));
    }

    private void acknowledged(ArrayDeque<PeerMessage> due, long zxid) {
        if (Zxid.isStart(zxid)) {
            due.add(new PeerMessage.UpToDate());
        }
        propose(due);
        due.add(new PeerMessage.Ping(last));
    }

    private void propose(ArrayDeque<PeerMessage> due) {
        last = Zxid.epoch(last) == epoch ? last + 1 : Zxid.of(epoch, 1);
        records.learn(last);
        LogEntry entry = records.entry(last);
        due.add(new PeerMessage.Proposal(entry));
        due.add(new PeerMessage.Commit(random.nextInt(20) == 0 ? records.number() : last));
    }
}
