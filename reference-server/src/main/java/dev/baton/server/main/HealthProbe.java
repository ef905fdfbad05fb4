package dev.baton.server.main;

import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.ContainerEnvironment;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Checks the health of the server in its container. It exits with 0 if the server serves clients, and prints its mode,
 * for example {@code Mode: follower}. Otherwise it exits with 1 and prints the reason.
 *
 * <p>The check sends {@code srvr} to the port in the configuration file. Two kinds of servers count as healthy with
 * less evidence:
 *
 * <ul>
 *   <li>a server whose whitelist lacks {@code srvr}, if it answers.
 *   <li>a server that only has a TLS port, if it accepts a connection, because the check has no certificate.
 * </ul>
 */
public final class HealthProbe {
    private static final int MILLIS_MAX = 2_000;
    private static final String MODE = "Mode: ";
    private static final String UNKNOWN_MODE = MODE + "unknown";

    private HealthProbe() {}

    public static void main(String[] args) {
        Path config = args.length > 0 ? Path.of(args[0]) : ContainerEnvironment.configFile();
        Health health = check(config);
        System.out.println(health.text());
        if (!health.serves()) {
            System.exit(1);
        }
    }

    /**
     * The result of a check.
     *
     * @param text mode of a healthy server, or the problem
     */
    record Health(boolean serves, String text) {}

    /** Asks the server that a configuration file describes. */
    static Health check(Path config) {
        try {
            ServerOptions options = ConfigLoader.load(config, false).options();
            if (!options.hasPlainPort()) {
                connect(address(
                                options.get(SecurityOptions.SECURE_CLIENT_PORT_ADDRESS),
                                options.get(SecurityOptions.SECURE_CLIENT_PORT)))
                        .close();
                return new Health(true, UNKNOWN_MODE);
            }
            return judge(ask(address(options.clientHost(), options.clientPort())));
        } catch (IOException | RuntimeException e) {
            return new Health(false, "the server does not answer: " + e.getMessage());
        }
    }

    private static Health judge(String answer) {
        if (answer.contains("not in the whitelist")) {
            return new Health(true, UNKNOWN_MODE);
        }
        return answer.lines()
                .filter(line -> line.startsWith(MODE))
                .map(line -> new Health(true, line))
                .findFirst()
                .orElseGet(() ->
                        new Health(false, "the server does not serve clients; it answered '" + answer.strip() + "'"));
    }

    private static InetSocketAddress address(String host, int port) {
        InetSocketAddress configured = new InetSocketAddress(host.isEmpty() ? "0.0.0.0" : host, port);
        boolean everywhere =
                configured.getAddress() != null && configured.getAddress().isAnyLocalAddress();
        return everywhere ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port) : configured;
    }

    private static String ask(InetSocketAddress address) throws IOException {
        try (Socket socket = connect(address)) {
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().flush();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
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
