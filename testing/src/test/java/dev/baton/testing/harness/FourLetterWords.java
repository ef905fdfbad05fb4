package dev.baton.testing.harness;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Sends four-letter words to servers. Each method blocks for up to ten seconds. */
public final class FourLetterWords {
    private static final int CONNECT_MILLIS_MAX = 2_000;
    private static final int ANSWER_MILLIS_MAX = 10_000;

    private FourLetterWords() {}

    /**
     * Returns the reply, or an empty string if no server replies.
     *
     * @param server {@code host:port}
     */
    public static String ask(String server, String word) {
        return ask(server, word, ANSWER_MILLIS_MAX);
    }

    static String ask(String server, String word, int timeoutMillis) {
        int colon = server.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1))),
                    CONNECT_MILLIS_MAX);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().flush();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notThere) {
            return "";
        }
    }

    /**
     * Returns the last zxid that a server has applied.
     *
     * @throws IllegalStateException if the server does not serve
     */
    public static long lastZxid(String server) {
        return Long.decode(after("Zxid: ", server, "srvr"));
    }

    /**
     * Returns a value from the reply to {@code mntr}.
     *
     * @throws IllegalStateException if the reply does not have this value
     */
    public static String monitored(String server, String key) {
        return after(key + "\t", server, "mntr");
    }

    private static String after(String prefix, String server, String word) {
        String answer = ask(server, word);
        return answer.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).trim())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        word + " of " + server + " has no " + prefix.trim() + ", it says '" + answer + "'"));
    }
}
