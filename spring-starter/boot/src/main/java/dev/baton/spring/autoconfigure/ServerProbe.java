package dev.baton.spring.autoconfigure;

import dev.baton.client.ClientOptions;
import dev.baton.client.ServerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Diagnoses what is listening on the server ports after the client has failed to establish a session. The probe
 * connects without TLS and sends the four-letter word {@code srvr}, which every ZooKeeper-compatible server answers,
 * even if it is not in the whitelist.
 */
final class ServerProbe {
    private static final int ANSWER_BYTES_MAX = 512;
    private static final int SHOWN_CHARS_MAX = 60;
    private static final int TLS_ALERT = 0x15;
    private static final byte[] WORD = "srvr".getBytes(StandardCharsets.US_ASCII);
    /** Line breaks, sent to provoke a response from servers that wait for a complete line, such as web servers. */
    private static final byte[] LINE_ENDS = "\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final int timeoutMillis;

    /**
     * Creates a probe. The timeout applies separately to connecting, to the response, and to the response to the line
     * breaks.
     */
    ServerProbe(Duration timeout) {
        timeoutMillis = (int) Math.max(1, timeout.toMillis());
    }

    /** Probes the first {@code serversMax} servers of a connect string, one after another. */
    List<ProbeResult> look(String connectString, int serversMax) {
        try {
            return ClientOptions.of(connectString).lookUpServers().stream()
                    .limit(serversMax)
                    .map(this::look)
                    .toList();
        } catch (IllegalStateException e) {
            return List.of(new ProbeResult(
                    connectString, ProbeResult.Kind.UNKNOWN_HOST, "cannot be resolved (" + e.getMessage() + ")"));
        }
    }

    private ProbeResult look(ServerAddress target) {
        String server = target.toString();
        InetSocketAddress address = new InetSocketAddress(target.host(), target.port());
        if (address.isUnresolved()) {
            return new ProbeResult(server, ProbeResult.Kind.UNKNOWN_HOST, "cannot be resolved to an address");
        }
        try (Socket socket = new Socket()) {
            socket.connect(address, timeoutMillis);
            return converse(server, socket);
        } catch (IOException e) {
            return new ProbeResult(
                    server, ProbeResult.Kind.NOTHING_LISTENS, "does not accept connections (" + e.getMessage() + ")");
        }
    }

    private ProbeResult converse(String server, Socket socket) {
        try {
            socket.setSoTimeout(timeoutMillis);
            OutputStream out = socket.getOutputStream();
            out.write(WORD);
            out.flush();
            byte[] answer;
            try {
                answer = socket.getInputStream().readNBytes(1);
            } catch (SocketTimeoutException silence) {
                out.write(LINE_ENDS);
                out.flush();
                answer = socket.getInputStream().readNBytes(1);
            }
            return judge(server, concat(answer, rest(socket.getInputStream())));
        } catch (SocketTimeoutException silence) {
            return new ProbeResult(server, ProbeResult.Kind.SILENT, "accepts connections but does not respond");
        } catch (IOException e) {
            return new ProbeResult(
                    server,
                    ProbeResult.Kind.OTHER_PROTOCOL,
                    "closes the connection without responding: " + e.getMessage());
        }
    }

    /** Reads until the peer closes the connection or the read times out. */
    private static byte[] rest(InputStream in) {
        byte[] buffer = new byte[ANSWER_BYTES_MAX];
        int length = 0;
        try {
            int read = in.read(buffer);
            while (read > 0) {
                length += read;
                read = length < buffer.length ? in.read(buffer, length, buffer.length - length) : 0;
            }
        } catch (IOException enough) {
            // Treat the bytes received before the error as the response.
        }
        return Arrays.copyOf(buffer, length);
    }

    private static ProbeResult judge(String server, byte[] answer) {
        String text = new String(answer, StandardCharsets.ISO_8859_1);
        if (text.startsWith("Zookeeper version:") || text.startsWith("srvr is not executed")) {
            return new ProbeResult(server, ProbeResult.Kind.SERVES, "is a ZooKeeper server that is serving clients");
        }
        if (text.contains("ZooKeeper instance is not currently serving")) {
            return new ProbeResult(
                    server,
                    ProbeResult.Kind.NOT_SERVING,
                    "is a ZooKeeper server that is not serving clients: it has no quorum, or is still starting");
        }
        if (answer.length > 0 && answer[0] == TLS_ALERT) {
            return new ProbeResult(server, ProbeResult.Kind.ENCRYPTED, "accepts only TLS connections");
        }
        String what = answer.length == 0
                ? "closes the connection without responding"
                : "responds in another protocol: \"" + shown(text) + "\"";
        return new ProbeResult(server, ProbeResult.Kind.OTHER_PROTOCOL, what);
    }

    /** Returns the printable characters of the first line. */
    private static String shown(String text) {
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < text.length() && shown.length() < SHOWN_CHARS_MAX; i++) {
            char c = text.charAt(i);
            if (c == '\r' || c == '\n') {
                break;
            }
            shown.append(c >= ' ' && c < 0x7f ? c : '.');
        }
        return shown.toString();
    }

    private static byte[] concat(byte[] first, byte[] second) {
        byte[] all = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, all, first.length, second.length);
        return all;
    }
}
