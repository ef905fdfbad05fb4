package dev.baton.server.main;

import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.ContainerEnvironment;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.TlsStores;
import dev.baton.wire.certificate.KeyFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the health of the server in its container. It exits with 0 if the server serves clients, and prints its mode,
 * for example {@code Mode: follower}. Otherwise it exits with 1 and prints the reason.
 *
 * <p>The check sends {@code srvr} to the port in the configuration file. A server that only has a TLS port counts as
 * healthy if it accepts a connection, because the check has no certificate.
 *
 * <p>With {@code --tls} after the file name, the check also queries such a server, over TLS. It takes its key and the
 * trusted certificates from the system properties of Apache ZooKeeper's client.
 */
public final class HealthProbe {
    private static final int MILLIS_MAX = 2_000;
    private static final String MODE = "Mode: ";
    private static final String UNKNOWN_MODE = MODE + "unknown";

    private HealthProbe() {}

    public static void main(String[] args) {
        Path config = args.length > 0 ? Path.of(args[0]) : ContainerEnvironment.configFile();
        boolean tls = args.length > 1 && args[1].equals("--tls");
        Health health = check(config, tls ? () -> ConfigLoader.loadForClient().options() : null, System.out::println);
        System.out.println(health.text());
        if (!health.serves()) {
            System.exit(1);
        }
    }

    /**
     * The result of a health check.
     *
     * @param text the mode of a healthy server, or else the problem
     */
    record Health(boolean serves, String text) {}

    /**
     * Queries the server that a configuration file describes.
     *
     * @param client supplies the options that name the stores for TLS, or null if there are none
     * @param progress receives the line that names the port, which scripts for Apache ZooKeeper parse
     */
    static Health check(Path config, @Nullable Supplier<ServerOptions> client, Consumer<String> progress) {
        try {
            ServerOptions options = ConfigLoader.load(config, false).options();
            boolean secure = !options.hasPlainPort();
            InetSocketAddress address = secure
                    ? address(options.secureClientHost(), options.secureClientPort())
                    : address(options.clientHost(), options.clientPort());
            progress.accept("Client port found: " + address.getPort() + ". Client address: " + address.getHostString()
                    + ". Client SSL: " + secure + ".");
            try (Socket socket = connect(address)) {
                if (!secure) {
                    return judge(ask(socket));
                }
                if (client == null) {
                    return new Health(true, UNKNOWN_MODE);
                }
                try (Socket encrypted = encrypt(socket, address, client.get())) {
                    return judge(ask(encrypted));
                }
            }
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            return new Health(false, "the server is not responding: " + e.getMessage());
        }
    }

    /**
     * Starts TLS on a socket. The host name is not verified, because certificates rarely contain the loopback address.
     */
    private static Socket encrypt(Socket socket, InetSocketAddress address, ServerOptions client)
            throws IOException, GeneralSecurityException {
        return KeyFiles.clientContext(
                        TlsStores.keyStores(client)
                                .get(SecurityOptions.TLS.keyStore.location().key()),
                        TlsStores.trustStores(client)
                                .get(SecurityOptions.TLS.trustStore.location().key()))
                .getSocketFactory()
                .createSocket(socket, address.getHostString(), address.getPort(), true);
    }

    private static Health judge(String answer) {
        return answer.lines()
                .filter(line -> line.startsWith(MODE))
                .map(line -> new Health(true, line))
                .findFirst()
                .orElseGet(() ->
                        new Health(false, "the server is not serving clients; it answered '" + answer.strip() + "'"));
    }

    private static InetSocketAddress address(String host, int port) {
        InetSocketAddress configured = new InetSocketAddress(host.isEmpty() ? "0.0.0.0" : host, port);
        boolean everywhere =
                configured.getAddress() != null && configured.getAddress().isAnyLocalAddress();
        return everywhere ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port) : configured;
    }

    private static String ask(Socket socket) throws IOException {
        socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().flush();
        String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        // Any program may be listening on the port, and its answer is printed on the operator's terminal.
        return answer.replace("\r\n", "\n").replaceAll("[\\p{Cntrl}&&[^\n]]", "?");
    }

    private static Socket connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(address, MILLIS_MAX);
            socket.setSoTimeout(MILLIS_MAX);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
