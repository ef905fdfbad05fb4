package dev.baton.server.statemachine;

import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.auth.AuthPolicy.SaslPolicy;
import dev.baton.server.auth.AuthPolicy.Schemes;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.auth.RemoteClient;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.wire.io.WireReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs a server state machine without sockets, disks or clocks. It executes the server's outputs when the test says so.
 */
final class TestServer {
    static final long MILLI = 1_000_000;

    final Server server;
    final ServerOutbox out;
    final List<TxnEntry> log = new ArrayList<>();
    final List<StorageOp> otherOps = new ArrayList<>();
    final List<ClientClose> closes = new ArrayList<>();
    final List<ClientChannel> pauses = new ArrayList<>();
    final List<ClientChannel> resumes = new ArrayList<>();

    /** How much of its first buffer each channel has sent. */
    long partlySentBytes;

    final RecordedEvents events = new RecordedEvents();

    /** The snapshot operations, without their body bytes. */
    final List<StorageOp> snapshotOps = new ArrayList<>();

    long unsyncedSnapshotBytes;
    String halt;
    boolean autoPersist = true;
    long nowNanos = 5_000 * MILLI;
    long wallMillis = 1_700_000_000_000L;
    private long persistedZxid;
    private long appendedZxid;
    private int laneCount;

    /** The tokens of the storage operations that make each zxid durable. */
    private final TreeMap<Long, Long> tokens = new TreeMap<>();

    TestServer(ServerConfig config, RecoveredState state) {
        server = new Server(config, state);
        out = server.out();
        persistedZxid = state.lastZxid();
        appendedZxid = state.lastZxid();
    }

    TestServer(ServerConfig config) {
        this(config, emptyState());
    }

    TestServer() {
        this(config());
    }

    static ServerConfig config() {
        return ServerConfig.standalone(SessionPasswords.apacheCompatible())
                .withFeatures(new ServerConfig.Features(true, false, false));
    }

    /** Opens a channel whose output keeps all bytes, as for a client that does not read. */
    ClientChannel openLane() {
        return openLane(new byte[] {127, 0, 0, 1});
    }

    ClientChannel openLane(byte[] address) {
        ClientChannel channel =
                new ClientChannel(++laneCount, new RemoteClient(IpAddress.of(address), 40_000 + laneCount, List.of())) {
                    @Override
                    protected long partlySentBytes() {
                        return partlySentBytes;
                    }
                };
        step(s -> s.opened(channel));
        return channel;
    }

    TestClient open() {
        return new TestClient(this, openLane());
    }

    /** Opens a client with a session. */
    TestClient connect() {
        return connect(10_000);
    }

    TestClient connect(int timeoutMillis) {
        TestClient client = open();
        client.connect(timeoutMillis);
        return client;
    }

    void step(Consumer<Server> input) {
        stepOnly(input);
        if (autoPersist) {
            persist();
        }
    }

    void stepOnly(Consumer<Server> input) {
        server.beginTurn(nowNanos, wallMillis);
        input.accept(server);
        carryOut();
    }

    /** Makes everything durable that was appended so far. */
    void persist() {
        while (appendedZxid > persistedZxid && halt == null) {
            persistUpTo(appendedZxid);
        }
    }

    void persistUpTo(long zxid) {
        persistedZxid = zxid;
        stepOnly(s -> s.persisted(tokenOf(zxid)));
    }

    long tokenOf(long zxid) {
        return tokens.floorEntry(zxid).getValue();
    }

    void advanceMillis(long millis) {
        nowNanos += millis * MILLI;
        wallMillis += millis;
    }

    /** Advances time, firing every deadline along the way. */
    void run(long millis) {
        long end = nowNanos + millis * MILLI;
        while (server.nextDeadlineNanos() <= end && halt == null) {
            long due = Math.max(nowNanos, server.nextDeadlineNanos());
            wallMillis += (due - nowNanos) / MILLI;
            nowNanos = due;
            step(Server::deadline);
        }
        wallMillis += (end - nowNanos) / MILLI;
        nowNanos = end;
    }

    boolean slice() {
        server.beginTurn(nowNanos, wallMillis);
        boolean more = server.backgroundSlice(true);
        carryOut();
        return more;
    }

    long lastAppended() {
        return appendedZxid;
    }

    boolean closed(ClientChannel channel) {
        return closes.stream().anyMatch(close -> close.channel() == channel);
    }

    CloseReason closeReason(ClientChannel channel) {
        return closes.stream()
                .filter(close -> close.channel() == channel)
                .map(ClientClose::reason)
                .findFirst()
                .orElse(null);
    }

    private void carryOut() {
        for (StorageOp op : out.storageOps()) {
            if (op instanceof StorageOp.Append append) {
                TxnEntry entry = TxnEntry.decode(new WireReader(append.entry()));
                log.add(entry);
                appendedZxid = append.zxid();
                tokens.put(append.zxid(), op.token());
            } else if (op instanceof StorageOp.InstallSnapshot install) {
                otherOps.add(op);
                tokens.put(install.zxid(), op.token());
            } else if (!op.kind().name().startsWith("SNAPSHOT")) {
                otherOps.add(op);
            } else if (op instanceof StorageOp.SnapshotBytes slice) {
                unsyncedSnapshotBytes = slice.sync() ? 0 : unsyncedSnapshotBytes + slice.bytes().length;
            } else {
                snapshotOps.add(op);
            }
        }
        closes.addAll(out.closes());
        pauses.addAll(out.pauses());
        resumes.addAll(out.resumes());
        events.take(out);
        if (out.haltReason() != null) {
            halt = out.haltReason();
        }
        out.clear();
    }

    static AuthPolicy auth(Schemes schemes) {
        return auth(schemes, SaslPolicy.DEFAULTS, Set.of());
    }

    static AuthPolicy auth(Schemes schemes, SaslPolicy sasl, Set<String> requiredSchemes) {
        return new AuthPolicy(false, null, "SHA1", null, sasl, requiredSchemes, schemes);
    }

    static AuthPolicy superUser(String digest) {
        return new AuthPolicy(false, digest, "SHA1", null, SaslPolicy.DEFAULTS, Set.of(), Schemes.DEFAULTS);
    }

    static RecoveredState emptyState() {
        return new RecoveredState(
                new DataTree(),
                0,
                RecoveredState.NO_SNAPSHOT,
                0,
                0,
                0,
                0,
                0,
                ZxidRanges.startingAt(0),
                EnsembleRecord.NONE);
    }
}
