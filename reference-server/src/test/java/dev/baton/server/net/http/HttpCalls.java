package dev.baton.server.net.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Sends HTTP requests with exactly the given headers. */
final class HttpCalls {
    private static final int READ_MILLIS_MAX = 30_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    private HttpCalls() {}

    /** An HTTP response. */
    record Reply(int status, String headers, String body) {
        JsonNode json() throws IOException {
            return JSON.readTree(body);
        }
    }

    static Reply get(int port, String path, String... headers) throws IOException {
        return call(port, "GET", path, headers);
    }

    static Reply post(int port, String path, String... headers) throws IOException {
        return call(port, "POST", path, headers);
    }

    static Reply call(int port, String method, String path, String... headers) throws IOException {
        StringBuilder request = new StringBuilder(method + " " + path + " HTTP/1.1\r\n");
        boolean hasHost = false;
        for (String header : headers) {
            request.append(header).append("\r\n");
            hasHost |= header.startsWith("Host:");
        }
        return send(port, request + (hasHost ? "" : "Host: localhost:" + port + "\r\n") + "\r\n");
    }

    /** Sends a raw request and returns the whole response. The status is 0 if the server closes without responding. */
    static Reply send(int port, String request) throws IOException {
        return send(InetAddress.getLoopbackAddress(), port, request);
    }

    static Reply send(InetAddress address, int port, String request) throws IOException {
        try (Socket socket = new Socket(address, port)) {
            socket.setSoTimeout(READ_MILLIS_MAX);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String text = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int end = text.indexOf("\r\n\r\n");
            return end < 0
                    ? new Reply(0, "", "")
                    : new Reply(Integer.parseInt(text.split(" ")[1]), text.substring(0, end), text.substring(end + 4));
        }
    }
}
