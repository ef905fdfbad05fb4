package dev.baton.cli.net;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.ServerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Sends four-letter words to the client port of a server. */
public final class FourLetterWord {
    private static final int ANSWER_BYTES_MAX = 64 << 20;
    private static final Duration WAIT = Duration.ofSeconds(5);

    private FourLetterWord() {}

    /**
     * Sends a four-letter word such as {@code srvr}, and returns the response.
     *
     * @param tls the TLS context for a TLS port, or null for a plaintext port
     * @param timeoutMillis the timeout for connecting, and for each read of the response
     */
    public static String ask(ServerAddress server, String word, @Nullable SSLContext tls, int timeoutMillis)
            throws IOException {
        try (Socket socket = connect(server, tls, timeoutMillis)) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            byte[] answer = socket.getInputStream().readNBytes(ANSWER_BYTES_MAX + 1);
            if (answer.length > ANSWER_BYTES_MAX) {
                // Fail rather than truncate, since a partial list would look complete.
                throw new IOException("the response to " + word + " exceeds " + (ANSWER_BYTES_MAX >> 20) + " MiB");
            }
            return new String(answer, StandardCharsets.UTF_8);
        }
    }

    /**
     * Sends a four-letter word in place of an admin command, and returns the response.
     *
     * @throws CommandException if the server cannot be reached or refuses the word
     */
    public static String require(ServerAccess access, ServerAddress server, String word) {
        String problem;
        try {
            String answer =
                    ask(server, word, access.tls(), (int) access.timeout(WAIT).toMillis());
            if (!answer.isEmpty() && !isRefused(answer)) {
                return answer;
            }
            problem = answer.isEmpty()
                    ? "the server closed the connection."
                    : answer.strip().replace("the whitelist", "4lw.commands.whitelist");
        } catch (IOException e) {
            problem = Problem.of(e) + ".";
        }
        throw new CommandException(
                ExitCode.NOT_CONNECTED,
                "No admin port answers for " + server + ", and the four-letter word " + word + " failed: " + problem
                        + " Run this command on a member's machine, or set an admin address with --admin.");
    }

    /**
     * Returns whether a response is a refusal, for example because the word is not allowed or the list is too long. These
     * words have no error codes, but a refusal is one sentence, whereas the output of {@code conf}, {@code cons} and
     * {@code dump} has several lines, or only a blank one.
     */
    private static boolean isRefused(String answer) {
        return !answer.isBlank() && answer.lines().limit(2).count() == 1;
    }

    static Socket connect(ServerAddress server, @Nullable SSLContext tls, int timeoutMillis) throws IOException {
        Socket socket = Connections.open(new InetSocketAddress(server.host(), server.port()), timeoutMillis)
                .socket();
        try {
            socket.setSoTimeout(timeoutMillis);
            socket.setTcpNoDelay(true);
            return tls == null ? socket : secured(socket, server, tls);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static Socket secured(Socket plain, ServerAddress server, SSLContext tls) throws IOException {
        SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, server.host(), server.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }
}
