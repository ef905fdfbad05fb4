package dev.baton.conformance.console;

import com.sun.net.httpserver.HttpServer;
import dev.baton.conformance.harness.ServerUnderTest;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * Answers commands as the admin HTTP of Apache ZooKeeper does, which needs Jetty. The class path of these tests does
 * not have it.
 */
final class ApacheAdmin implements AutoCloseable {
    private final HttpServer http;

    /** @param ephemeral the path of the only ephemeral znode of the server */
    ApacheAdmin(ServerUnderTest server, String ephemeral) throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve("configuration", "{\"client_port\": " + server.port() + ", \"server_id\": 0}");
        serve("monitor", "{\"server_state\": \"standalone\"}");
        serve("dump", "{\"session_id_to_ephemeral_paths\": {\"1\": [\"" + ephemeral + "\"]}}");
        answer("", HttpURLConnection.HTTP_NOT_FOUND, "{\"error\": \"Unknown command\"}");
        http.start();
    }

    String address() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    private void serve(String command, String json) {
        answer(command, HttpURLConnection.HTTP_OK, json);
    }

    private void answer(String command, int status, String json) {
        http.createContext("/commands/" + command, exchange -> {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
