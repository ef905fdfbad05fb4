package dev.baton.testing.containers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server's response to {@code srvr}. Both Baton and Apache ZooKeeper report their mode while they are serving
 * clients.
 *
 * @param text the full response
 */
record SrvrAnswer(String text) {
    /** A placeholder for a member that is not serving clients and gave no response. */
    static final SrvrAnswer NONE = new SrvrAnswer("");

    private static final byte[] QUESTION = "srvr".getBytes(StandardCharsets.US_ASCII);
    private static final int SOCKET_MILLIS_MAX = 2_000;
    private static final Pattern ZXID = Pattern.compile("Zxid: 0x([0-9a-f]+)");
    private static final int HEX = 16;
    private static final int EPOCH_SHIFT = 32;

    /** Queries a server. A server without a quorum closes the connection or reports that it is not serving. */
    static SrvrAnswer of(String host, int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), SOCKET_MILLIS_MAX);
            socket.setSoTimeout(SOCKET_MILLIS_MAX);
            socket.getOutputStream().write(QUESTION);
            socket.getOutputStream().flush();
            return new SrvrAnswer(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
        }
    }

    /**
     * Returns whether the server is serving clients. The error that {@code srvr} is not in the whitelist counts too,
     * because a server sends it only once it is ready.
     */
    boolean serves() {
        return text.contains("Mode: ") || text.contains("not in the whitelist");
    }

    /** Returns whether the server is the leader of an ensemble, or standalone. */
    boolean leads() {
        return text.contains("Mode: leader") || text.contains("Mode: standalone");
    }

    /** Returns the epoch of the last transaction, or 0 if the answer has none. */
    long epoch() {
        Matcher zxid = ZXID.matcher(text);
        return zxid.find() ? Long.parseUnsignedLong(zxid.group(1), HEX) >>> EPOCH_SHIFT : 0;
    }
}
