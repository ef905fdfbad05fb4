package dev.baton.server.main;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.server.BatonServer;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.ContainerEnvironment;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ReplyHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * A training run that loads the classes a server needs, by starting one, sending it requests and closing it. It is run
 * by {@code class-archive.sh} and by the container image build. The JVM then stores these classes in a class data
 * sharing (CDS) archive, from which they load much faster.
 */
final class ClassLoading {
    static final String OPTION = "--load-classes";

    /** The timeout for the training run. It must be limited because the real server's startup waits for that run. */
    private static final int SECONDS_MAX = 30;

    private static final int SESSION_MILLIS = 5_000;
    private static final int PASSWORD_BYTES = 16;
    private static final long PAUSE_NANOS = 10_000_000;

    private ClassLoading() {}

    /**
     * Runs the server in a new temporary directory, which the caller must delete.
     *
     * @return the exit code
     */
    static int run() {
        CompletableFuture.delayedExecutor(SECONDS_MAX, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(1));
        ServerOptions options = ConfigLoader.load(configuration(), true).options();
        LoggerFactory.getLogger(ClassLoading.class).info(StartLine.of(options, null));
        try (BatonServer server = BatonServer.start(options)) {
            // A member rejects clients until it has become the leader.
            while (!server.status().isServing()) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            runSession(server.clientPort());
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Writes the configuration file for the training run. It describes an ensemble member, since that loads more
     * classes than a standalone server.
     */
    private static Path configuration() {
        try {
            String dir = Files.createTempDirectory("baton-server-").toString();
            return ContainerEnvironment.prepare(Map.of(
                            "ZOO_CONF_DIR", dir,
                            "ZOO_DATA_DIR", dir,
                            "ZOO_DATA_LOG_DIR", dir,
                            "ZOO_SERVERS", "server.1=127.0.0.1:0:0;127.0.0.1:0",
                            "ZOO_CFG_EXTRA",
                                    "standaloneEnabled=false admin.serverAddress=127.0.0.1 admin.serverPort=0"
                                            + " preAllocSize=64"))
                    .configFile();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends the most common requests. The server does not depend on a client library, so this writes the frames. */
    private static void runSession(int port) throws IOException {
        byte[] data = {1};
        List<OpRequest> requests = List.of(
                new GetChildren.Request("/", false),
                new Create.Request("/a", data, Acl.OPEN, CreateMode.PERSISTENT.flag()),
                new SetData.Request("/a", data, -1),
                new GetData.Request("/a", false),
                new CloseSession.Request());
        try (Socket socket = new Socket("127.0.0.1", port)) {
            exchange(socket, new ConnectRequest(0, 0, SESSION_MILLIS, 0, new byte[PASSWORD_BYTES], false)::writeTo);
            for (OpRequest request : requests) {
                WireReader reply = exchange(socket, out -> {
                    out.writeInt(1); // the xid, which can be reused after each reply
                    out.writeInt(request.op().code());
                    request.writeTo(out);
                });
                int error = ReplyHeader.read(reply).err();
                if (error != 0) {
                    throw new IOException(request.op() + " failed with " + ErrorCode.of(error));
                }
            }
        }
    }

    /** Sends a frame and returns the reply. */
    private static WireReader exchange(Socket socket, Consumer<WireWriter> content) throws IOException {
        WireWriter out = new WireWriter();
        int mark = out.beginFrame();
        content.accept(out);
        out.endFrame(mark);
        socket.getOutputStream().write(out.toByteArray());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return new WireReader(in.readNBytes(in.readInt()));
    }
}
