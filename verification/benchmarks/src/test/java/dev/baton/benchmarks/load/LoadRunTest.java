package dev.baton.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.wire.io.WireWriter;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.ReplyHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a failing server never produces a result, and that an open loop hides no stall. */
class LoadRunTest {
    private static final ProcessProbe NO_METERS = () -> 0;

    /** Determines the reply of the fake server to a request. */
    private interface Answer {
        void to(int xid, Socket socket) throws IOException;
    }

    private ServerSocket server;
    private volatile Answer answer = (xid, socket) -> reply(socket, xid, 0);

    @BeforeEach
    void startFakeServer() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        startDaemon(() -> {
            while (true) {
                Socket socket = server.accept();
                startDaemon(() -> serve(socket));
            }
        });
    }

    @AfterEach
    void stopFakeServer() throws IOException {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anErrorInAReplyFailsTheRun(int connections) {
        answer = (xid, socket) -> reply(socket, xid, -101);

        assertThatThrownBy(() -> run(connections))
                .isInstanceOf(LoadFailedException.class)
                .hasMessageContaining("(-101)");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aWrongXidFailsTheRun(int connections) {
        answer = (xid, socket) -> reply(socket, xid + 7, 0);

        assertThatThrownBy(() -> run(connections))
                .isInstanceOf(LoadFailedException.class)
                .hasMessageContaining("reply has xid 8, expected 1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aClosedConnectionFailsTheRun(int connections) {
        answer = (xid, socket) -> socket.close();

        assertThatThrownBy(() -> run(connections)).isInstanceOf(LoadFailedException.class);
    }

    @Test
    void aRefusedConnectionFailsTheRun() throws IOException {
        // The socket is bound and does not listen, so no other process can get the port.
        try (Socket silent = new Socket()) {
            silent.bind(new InetSocketAddress("127.0.0.1", 0));

            assertThatThrownBy(() -> run(1, silent.getLocalPort()))
                    .isInstanceOf(LoadFailedException.class)
                    .hasMessageContaining("refused");
        }
    }

    @Test
    void anErrorInAReplyFailsAnOpenLoop() {
        answer = (xid, socket) -> reply(socket, xid, -101);

        assertThatThrownBy(() -> runAtRate(2, NO_METERS))
                .isInstanceOf(LoadFailedException.class)
                .hasMessageContaining("(-101)");
    }

    /** With a depth of 1, the requests wait in the generator; with 64, they wait in the server. */
    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void aStallDelaysEveryRequestThatWasDueDuringIt(int depth) throws Exception {
        var resumed = new CompletableFuture<Boolean>();
        answer = (xid, socket) -> {
            resumed.join();
            reply(socket, xid, 0);
        };
        // The probe is first read when the window begins. The stall lasts from before then until 100 ms after its end.
        ProcessProbe resumeLater = () -> {
            resumed.completeOnTimeout(true, 300, TimeUnit.MILLISECONDS);
            return 0;
        };

        LoadResult result = runAtRate(depth, resumeLater);

        assertThat(result.writes().getTotalCount()).isEqualTo(100);
        assertThat(Duration.ofNanos(result.writes().getMinValue())).isGreaterThan(Duration.ofMillis(99));
        assertThat(Duration.ofNanos(result.writes().getValueAtPercentile(50))).isGreaterThan(Duration.ofMillis(195));
    }

    @Test
    void aFastServerGetsNoMoreThanTheRate() throws Exception {
        var requests = new AtomicInteger();
        answer = (xid, socket) -> {
            requests.incrementAndGet();
            reply(socket, xid, 0);
        };

        runAtRate(64, NO_METERS);

        // 1.2 s at 500 per second, and one request to close each session.
        assertThat(requests).hasValueLessThanOrEqualTo(600 + 3);
    }

    /** Schedules 100 writes in a window of 200 ms. It settles for long enough to start in time on a busy machine. */
    private LoadResult runAtRate(int depth, ProcessProbe probe) throws Exception {
        byte[] frame = Frames.setData("/", new byte[1]);
        return LoadRun.measure(
                server.getLocalPort(),
                new LoadSpec(3, depth, 1, Duration.ofSeconds(1), Duration.ofMillis(200), 500),
                lane -> out -> {
                    out.put(frame);
                    return Script.WRITE;
                },
                probe);
    }

    private void run(int connections) throws Exception {
        run(connections, server.getLocalPort());
    }

    private void run(int connections, int port) throws Exception {
        byte[] frame = Frames.getData("/");
        LoadRun.measure(
                port,
                new LoadSpec(connections, 2, 1, Duration.ofMillis(10), Duration.ofMillis(100)),
                lane -> out -> {
                    out.put(frame);
                    return Script.READ;
                },
                NO_METERS);
    }

    private Void serve(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        in.readNBytes(in.readInt());
        var out = new WireWriter();
        int mark = out.beginFrame();
        new ConnectResponse(0, 30_000, 1, new byte[16], false).writeTo(out);
        out.endFrame(mark);
        socket.getOutputStream().write(out.toByteArray());
        while (true) {
            int length = in.readInt();
            int xid = in.readInt();
            in.readNBytes(length - 4);
            answer.to(xid, socket);
        }
    }

    private static void reply(Socket socket, int xid, int err) throws IOException {
        var out = new WireWriter();
        int mark = out.beginFrame();
        ReplyHeader.write(out, xid, 1, err);
        out.endFrame(mark);
        socket.getOutputStream().write(out.toByteArray());
    }

    private interface Loop {
        void run() throws IOException;
    }

    private static void startDaemon(Loop loop) {
        var thread = new Thread(
                () -> {
                    try {
                        loop.run();
                    } catch (IOException ended) {
                        // The client has closed the connection, so there is nothing left to serve.
                    }
                },
                "fake-server");
        thread.setDaemon(true);
        thread.start();
    }
}
