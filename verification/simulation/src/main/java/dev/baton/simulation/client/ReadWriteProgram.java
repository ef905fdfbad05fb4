package dev.baton.simulation.client;

import dev.baton.client.error.Applied;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.session.QuorumCheck;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.simulation.check.ClientChecker;
import dev.baton.simulation.check.Linearizability.Action;
import dev.baton.simulation.check.SessionOrderChecker;
import dev.baton.simulation.check.Values;
import dev.baton.simulation.client.Registers.Register;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.wire.op.Check;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client program that reads, writes and watches both registers shared with other clients and znodes of its own. */
public final class ReadWriteProgram implements Program {
    private static final int ANY_VERSION = -1;
    private static final int BURST = 12;

    private final SharedWorkload workload;
    private final SimClient client;
    private final SeededRandom random;
    private final WatchChecker watches;
    private final SessionOrderChecker order;
    private final String home;
    private boolean over;
    private int count;
    private int created;
    private long knownValue;
    private int knownVersion = ANY_VERSION;
    private @Nullable Register knownRegister;

    public ReadWriteProgram(SharedWorkload workload, SimClient client, SeededRandom random) {
        this.workload = workload;
        this.client = client;
        this.random = random;
        this.watches = new WatchChecker(workload.context, workload.historyChecker, client);
        this.order = workload.clientChecker.newOrderChecker();
        this.home = "/w" + client.address();
    }

    @Override
    public void begin() {
        make("/r", CreateMode.PERSISTENT);
        make("/seq", CreateMode.PERSISTENT);
        make(home, CreateMode.PERSISTENT);
        act();
    }

    @Override
    public void onState(ConnectionStateChange change) {
        watches.onState(change);
        over |= change.state().isFinal();
        if (change.state() == ConnectionState.LOST) {
            knownVersion = ANY_VERSION;
        }
    }

    private void act() {
        if (workload.isOpen() && !over) {
            if (client.isConnected() || random.oneIn(8)) {
                if (random.oneIn(20)) {
                    burst();
                    if (random.oneIn(2)) {
                        // Moves the session to another server while the requests are still in flight.
                        client.disconnect();
                        burst();
                    }
                } else {
                    deed();
                }
            }
            client.after(1 + random.exponential(workload.paceNanos()), this::act);
        }
    }

    private void burst() {
        for (int i = 0; i < BURST; i++) {
            deed();
        }
    }

    private void deed() {
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> write(workload.registers.next(random));
            case 4, 5, 6 -> swap();
            case 7, 8, 9 -> readBehindSync(workload.registers.next(random));
            case 10, 11 -> readAnything();
            case 12 -> make(home + "/p" + created++, CreateMode.PERSISTENT);
            case 13 -> make(home + "/e" + created++, CreateMode.EPHEMERAL);
            case 14 -> make("/seq/n", CreateMode.PERSISTENT_SEQUENTIAL);
            case 15 -> multi(random.oneIn(3));
            case 16 -> delete();
            case 17 -> watches.watch(anyPath(), random.oneIn(3));
            case 18 -> watches.watchPersistent(anyPath());
            default -> {
                if (random.oneIn(12)) {
                    client.close();
                }
            }
        }
        count++;
    }

    private byte[] data(ClientChecker.Write write) {
        return random.oneIn(20) ? Values.largeBytes(write.value()) : Values.bytes(write.value());
    }

    private String anyPath() {
        return switch (random.nextInt(4)) {
            case 0 -> home;
            case 1 -> home + "/p" + random.nextInt(created + 1);
            case 2 -> "/seq";
            default -> "/r/k" + random.nextInt(3);
        };
    }

    // ---- registers ----

    private void write(Register register) {
        ClientChecker.Write write = workload.clientChecker.begin(register.path);
        int index = register.begin(workload.context.now(), Action.WRITE, write.value(), 0);
        submitWrite(
                write,
                new SetData.Request(register.path, data(write), ANY_VERSION),
                register.path,
                (response, zxid, error) -> {
                    settle(write, null, response, zxid, error);
                    settle(register, index, error);
                    if (isMissing(error)) {
                        make(register.path, CreateMode.PERSISTENT);
                    }
                });
    }

    private void swap() {
        Register register = knownRegister;
        if (register == null || knownVersion == ANY_VERSION || !register.reserve()) {
            readBehindSync(workload.registers.next(random));
            return;
        }
        knownRegister = null;
        int version = knownVersion;
        ClientChecker.Write write = workload.clientChecker.begin(register.path);
        long called = workload.context.now();
        int index = register.begin(called, Action.SWAP, write.value(), version);
        submitWrite(
                write,
                new SetData.Request(register.path, data(write), version),
                register.path,
                (response, zxid, error) -> {
                    settle(write, null, response, zxid, error);
                    settle(register, index, error);
                    if (error instanceof BadVersionException) {
                        register.record(called, workload.context.now(), Action.SWAP_REFUSED, 0, version);
                    }
                });
    }

    /** Completes an operation on a register. If its outcome is unknown, it stays in the history as never answered. */
    private void settle(Register register, int index, @Nullable BatonException error) {
        if (error == null || error.applied() == Applied.NO) {
            register.end(index, workload.context.now(), error == null);
        }
    }

    private void readBehindSync(Register register) {
        long called = workload.context.now();
        long atLeast = workload.clientChecker.latestAcknowledged();
        boolean[] synced = {false};
        // A plain sync is unreliable while a deposed Apache leader may answer it. In that case send the client's
        // QuorumCheck request instead, which has the effect of a sync on any server.
        OpRequest sync = workload.isSyncReliable() ? new Sync.Request(register.path) : QuorumCheck.REQUEST;
        client.submit(sync, register.path, (response, zxid, error) -> synced[0] = error == null);
        submitRead(register.path, (response, zxid, error) -> {
            if (error == null && response instanceof GetData.Response found) {
                long value = Values.of(found.data());
                workload.clientChecker.read(register.path, zxid, true, value, synced[0] ? atLeast : 0);
                if (synced[0]) {
                    register.record(
                            called,
                            workload.context.now(),
                            Action.READ,
                            value,
                            found.stat().version());
                }
                knownRegister = register;
                knownValue = value;
                knownVersion = found.stat().version();
            } else if (isMissing(error)) {
                workload.clientChecker.read(register.path, zxid, false, 0, synced[0] ? atLeast : 0);
                make(register.path, CreateMode.PERSISTENT);
            }
        });
    }

    private void readAnything() {
        String path = anyPath();
        submitRead(path, (response, zxid, error) -> {
            if (error == null && response instanceof GetData.Response found) {
                workload.clientChecker.read(path, zxid, true, Values.of(found.data()), 0);
            } else if (isMissing(error) && zxid > 0) {
                workload.clientChecker.read(path, zxid, false, 0, 0);
            }
        });
    }

    // ---- nodes ----

    private void make(String path, CreateMode mode) {
        boolean register = path.startsWith("/r/");
        ClientChecker.Write write = register ? null : workload.clientChecker.begin(path);
        byte[] data = write == null ? null : data(write);
        submitWrite(write, new Create2.Request(path, data, Acl.OPEN, mode.flag()), path, (response, zxid, error) -> {
            if (write != null) {
                String made = response instanceof Create2.Response there ? there.path() : null;
                settle(write, made, response, zxid, error);
            }
        });
    }

    private void delete() {
        String path = home + "/p" + random.nextInt(created + 1);
        client.submit(new Delete.Request(path, ANY_VERSION), path, (response, zxid, error) -> {
            if (error == null) {
                workload.clientChecker.acknowledged(zxid);
            }
        });
    }

    /** Creates two znodes atomically. If the transaction is meant to fail, it includes a check that cannot succeed. */
    private void multi(boolean fails) {
        String path = home + "/m" + created++;
        ClientChecker.Write first = workload.clientChecker.begin(path);
        ClientChecker.Write second = workload.clientChecker.begin(path + "/c");
        submitWrite(
                first,
                new Multi.Request(List.of(
                        new Create2.Request(path, data(first), Acl.OPEN, 0),
                        new Create2.Request(path + "/c", data(second), Acl.OPEN, 0),
                        new Check.Request(fails ? home + "/none" : home, ANY_VERSION))),
                path,
                (response, zxid, error) -> {
                    if (response instanceof Multi.Response answer
                            && answer.results().stream().anyMatch(MultiResult::isError)) {
                        workload.clientChecker.refused(first);
                        workload.clientChecker.refused(second);
                    } else {
                        ViolationError.unless(!fails || error != null, "I12", "a multi with a failing check succeeded");
                        settle(first, null, response, zxid, error);
                        settle(second, null, response, zxid, error);
                    }
                });
    }

    // ---- outcomes ----

    private void submitWrite(
            ClientChecker.@Nullable Write write, OpRequest request, String path, ReplyCallback callback) {
        SessionOrderChecker.Request position = order.begin(client.sessionId());
        client.submit(request, path, (response, zxid, error) -> {
            if (write != null && error != null && error.applied() == Applied.UNKNOWN) {
                order.unknown(position, client.sessionId(), write);
            }
            callback.take(response, zxid, error);
        });
    }

    private void submitRead(String path, ReplyCallback callback) {
        SessionOrderChecker.Request position = order.begin(client.sessionId());
        client.submit(new GetData.Request(path, false), path, (response, zxid, error) -> {
            // Don't check ordering in read-only mode, since a member without a leader cannot know about writes in
            // flight.
            if ((error == null || isMissing(error) && zxid > 0) && client.state() != ConnectionState.READ_ONLY) {
                order.read(position, client.sessionId(), zxid);
            }
            callback.take(response, zxid, error);
        });
    }

    /** Reports the outcome to the client checker. */
    private void settle(
            ClientChecker.Write write,
            @Nullable String made,
            @Nullable OpResponse response,
            long zxid,
            @Nullable BatonException error) {
        if (error == null) {
            ViolationError.unless(response != null, "G2", "a successful write has no response");
            workload.clientChecker.acknowledged(write, made, zxid);
        } else if (error.applied() == Applied.UNKNOWN) {
            workload.clientChecker.unknown(write);
        } else {
            workload.clientChecker.refused(write);
        }
    }

    private static boolean isMissing(@Nullable BatonException error) {
        return error instanceof NoNodeException;
    }

    @Override
    public String toString() {
        return client + " after " + count + ", knows " + knownValue;
    }
}
