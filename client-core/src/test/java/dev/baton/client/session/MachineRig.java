package dev.baton.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.ClientOptions;
import dev.baton.client.error.BatonException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.EmptyResponse;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.WatcherEvent;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.ReplyHeader;
import dev.baton.wire.session.ReservedXids;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Drives a {@link SessionMachine} in a test. The test controls the clock, and acts as both the server and the driver.
 */
final class MachineRig {
    static final long MILLI = 1_000_000L;
    static final int TIMEOUT_MILLIS = 9_000;
    static final long SESSION = 0x1234_0000_0001L;
    static final byte[] PASSWORD = "0123456789abcdef".getBytes(java.nio.charset.StandardCharsets.US_ASCII);

    static final Multi.Response CHECKED =
            new Multi.Response(List.of(MultiResult.success(OpCode.CHECK, EmptyResponse.INSTANCE)));

    final SessionMachine machine;
    final SessionOutbox out = new SessionOutbox();
    /** All outputs of the state machine as text, except for the requests. */
    final List<String> log = new ArrayList<>();

    final List<ConnectionStateChange> changes = new ArrayList<>();
    final List<SessionOutput.Connect> dials = new ArrayList<>();
    /** Requests that the state machine has sent and the test has not read yet. */
    final Deque<Sent> sent = new ArrayDeque<>();

    boolean expectHandshake;
    ConnectRequest handshake;
    long now = 1;
    long attempt;
    /** The index of the host that accepts the connection first. */
    int racer;

    int pings;

    record Sent(int xid, OpCode op, OpRequest request) {}

    MachineRig(String... hosts) {
        this(config(hosts));
    }

    MachineRig(SessionConfig config) {
        machine = new SessionMachine(config);
    }

    static SessionConfig config(String... hosts) {
        List<HostPort> list = new ArrayList<>();
        for (String host : hosts.length == 0 ? new String[] {"a"} : hosts) {
            list.add(new HostPort(host, 2181));
        }
        return config(list, false, false, Long.MAX_VALUE, 42);
    }

    static SessionConfig config(List<HostPort> hosts, boolean readOnly, boolean sasl, long rebalanceNanos, long seed) {
        return new SessionConfig(
                hosts,
                TIMEOUT_MILLIS,
                3_000 * MILLI,
                100 * MILLI,
                1_000 * MILLI,
                ClientOptions.of("a").closeTimeout().toNanos(),
                0xFFFFF,
                readOnly,
                Chroot.NONE,
                List.of(),
                sasl,
                rebalanceNanos,
                seed);
    }

    /** Creates a state machine that has an established session. */
    static MachineRig connected(String... hosts) {
        MachineRig rig = new MachineRig(hosts);
        rig.open();
        return rig;
    }

    void open() {
        start();
        up();
        accept();
        assertThat(machine.state()).isEqualTo(ConnectionState.CONNECTED);
    }

    void start() {
        step(new SessionInput.Start());
    }

    void up() {
        expectHandshake = true;
        step(new SessionInput.TransportUp(
                attempt, dials.get(dials.size() - 1).hosts().get(racer)));
    }

    void down(String why) {
        step(new SessionInput.TransportDown(attempt, why));
    }

    void accept() {
        answerHandshake(new ConnectResponse(0, TIMEOUT_MILLIS, SESSION, PASSWORD, false));
    }

    void answerHandshake(ConnectResponse response) {
        frame(response);
    }

    /** Breaks the connection and resumes the session on the next one. */
    void reconnect() {
        down("cut");
        awaitDial();
        up();
        accept();
    }

    /** Advances time until the next connection attempt begins or the client has terminated. */
    void awaitDial() {
        int before = dials.size();
        for (int i = 0;
                i < 100
                        && dials.size() == before
                        && dials.get(before - 1).attempt() == lastDown
                        && !machine.state().isFinal();
                i++) {
            toNextDeadline();
        }
    }

    private long lastDown = -1;

    void step(SessionInput input) {
        if (input instanceof SessionInput.TransportDown down) {
            lastDown = down.attempt();
        }
        machine.step(input, now, out);
        takeFrames();
        for (SessionOutput output : out.outputs()) {
            take(output);
        }
        out.clearOutputs();
    }

    private void takeFrames() {
        WireReader in = new WireReader(out.frames().array(), 0, out.frames().size());
        while (in.remaining() > 0) {
            byte[] frame = in.readBytes(in.readInt());
            WireReader body = new WireReader(frame);
            if (expectHandshake) {
                expectHandshake = false;
                handshake = ConnectRequest.read(body);
                continue;
            }
            int xid = body.readInt();
            OpCode op = OpCode.of(body.readInt());
            if (xid == ReservedXids.PING) {
                pings++;
            } else {
                sent.add(new Sent(xid, op, op.decodeRequest(body)));
            }
        }
        out.clearFrames();
    }

    private void take(SessionOutput output) {
        switch (output.kind()) {
            case CONNECT -> {
                SessionOutput.Connect connect = (SessionOutput.Connect) output;
                attempt = connect.attempt();
                dials.add(connect);
                log.add("connect " + connect.hosts().get(0).host());
            }
            case DISCONNECT -> {
                log.add("disconnect");
                lastDown = ((SessionOutput.Disconnect) output).attempt();
            }
            case COMPLETE -> {
                SessionOutput.Complete complete = (SessionOutput.Complete) output;
                ((Probe) complete.operation().completion()).succeed(complete.response(), complete.zxid());
                log.add("complete " + ((Probe) complete.operation().completion()).name);
            }
            case FAIL -> {
                SessionOutput.Fail fail = (SessionOutput.Fail) output;
                ((Probe) fail.operation().completion()).fail(fail.error());
                log.add("fail " + ((Probe) fail.operation().completion()).name + " "
                        + fail.error().getClass().getSimpleName());
            }
            case PROBE ->
                log.add("probe " + ((SessionOutput.Probe) output).host().host());
            case SASL_STEP -> {
                byte[] challenge = ((SessionOutput.SaslStep) output).challenge();
                log.add("sasl "
                        + (challenge == null
                                ? "begin"
                                : new String(challenge, java.nio.charset.StandardCharsets.US_ASCII)));
            }
            case DELIVER -> {
                SessionOutput.Deliver deliver = (SessionOutput.Deliver) output;
                log.add("event " + deliver.event().type() + " "
                        + deliver.event().path() + " x" + deliver.watchers().size());
                deliver.watchers().forEach(w -> w.onEvent(deliver.event()));
            }
            case STATE_CHANGED -> {
                ConnectionStateChange change = ((SessionOutput.StateChanged) output).change();
                changes.add(change);
                log.add("state " + change.state());
            }
            case TRACE -> {
                if (((SessionOutput.Trace) output).warning()) {
                    log.add("warn");
                }
            }
        }
    }

    // ---- the server's part ----

    void frame(WireRecord... records) {
        WireWriter writer = new WireWriter();
        for (WireRecord record : records) {
            record.writeTo(writer);
        }
        step(new SessionInput.Frame(attempt, writer.array(), 0, writer.size()));
    }

    Sent nextSent() {
        assertThat(sent).as("requests sent").isNotEmpty();
        return sent.remove();
    }

    void reply(Sent to, long zxid, OpResponse response) {
        frame(new ReplyHeader(to.xid(), zxid, 0), response);
    }

    void refuse(Sent to, long zxid, ErrorCode code) {
        frame(new ReplyHeader(to.xid(), zxid, code.code()));
    }

    /** Answers the quorum check that must be the only outstanding request. */
    void answerQuorumCheck(long zxid) {
        assertThat(sent).extracting(Sent::op).containsExactly(OpCode.MULTI);
        reply(nextSent(), zxid, CHECKED);
    }

    void pong(long zxid) {
        frame(new ReplyHeader(ReservedXids.PING, zxid, 0));
    }

    void event(WatchEventType type, String path, long zxid) {
        frame(new ReplyHeader(ReservedXids.NOTIFICATION, zxid, 0), new WatcherEvent(type, 3, path));
    }

    // ---- time ----

    void toNextDeadline() {
        assertThat(machine.nextDeadlineNanos()).isNotEqualTo(Long.MAX_VALUE);
        now = Math.max(now, machine.nextDeadlineNanos());
        step(new SessionInput.Deadline());
    }

    /** Advances time, firing all deadlines along the way. */
    void pass(long millis) {
        long end = now + millis * MILLI;
        while (machine.nextDeadlineNanos() <= end) {
            toNextDeadline();
        }
        now = end;
        step(new SessionInput.Deadline());
    }

    // ---- the user's part ----

    Probe submit(String name, OpRequest request, String path) {
        return submit(name, request, path, 60_000);
    }

    Probe submit(String name, OpRequest request, String path, long timeoutMillis) {
        Probe probe = new Probe(name);
        submit(Operation.of(request, path, path, now + timeoutMillis * MILLI, probe));
        return probe;
    }

    void submit(Operation operation) {
        step(new SessionInput.Submit(operation));
    }

    Probe get(String path) {
        return submit("get " + path, new GetData.Request(path, false), path);
    }

    Probe set(String path) {
        return submit("set " + path, new SetData.Request(path, null, -1), path);
    }

    Probe create(String path) {
        return submit("create " + path, new Create2.Request(path, null, Acl.OPEN, 0), path);
    }

    Probe protectedCreate(String parent, String prefix) {
        String path = parent + "/" + prefix + "n-";
        Probe probe = new Probe("protected " + path);
        submit(Operation.of(new Create2.Request(path, null, Acl.OPEN, 3), path, path, now + 60_000 * MILLI, probe)
                .withProtectedPrefix(prefix));
        return probe;
    }

    Probe watch(WatchUpdate.Kind kind, OpRequest request, String path, Watcher watcher) {
        Probe probe = new Probe(kind + " " + path);
        submit(Operation.of(request, path, path, now + 60_000 * MILLI, probe)
                .withWatch(WatchUpdate.register(kind, watcher)));
        return probe;
    }

    Probe watchData(String path, Watcher watcher) {
        return watch(WatchUpdate.Kind.DATA, new GetData.Request(path, true), path, watcher);
    }

    Probe watchChildren(String path, Watcher watcher) {
        return watch(WatchUpdate.Kind.CHILDREN, new GetChildren2.Request(path, true), path, watcher);
    }

    void close() {
        step(new SessionInput.Close(true));
    }

    static Stat stat(long zxid) {
        return new Stat(zxid, zxid, 0, 0, 0, 0, 0, 0, 0, 0, zxid);
    }

    static GetData.Response data() {
        return new GetData.Response(null, stat(1));
    }

    /** Records the outcome of one operation. */
    static final class Probe implements Completion {
        final String name;
        boolean plain;
        final List<Object> results = new ArrayList<>();

        Probe(String name) {
            this.name = name;
        }

        @Override
        public void succeed(OpResponse response, long zxid) {
            results.add(response == null ? "absent" : response);
        }

        @Override
        public void fail(BatonException error) {
            results.add(error);
        }

        @Override
        public boolean isPlainRequest() {
            return plain;
        }

        boolean isOpen() {
            return results.isEmpty();
        }

        Object result() {
            assertThat(results).as(name).hasSize(1);
            return results.get(0);
        }

        <E extends BatonException> E error(Class<E> type) {
            assertThat(result()).as(name).isInstanceOf(type);
            return type.cast(result());
        }
    }

    /** A watcher that records the events it receives. */
    static final class Seen implements Watcher {
        final List<WatchedEvent> events = new ArrayList<>();

        @Override
        public void onEvent(WatchedEvent event) {
            events.add(event);
        }
    }
}
