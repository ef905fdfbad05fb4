package dev.baton.integration.console;

import static org.awaitility.Awaitility.await;

import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.Ports;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code baton console} on a thread. */
final class LocalConsole implements AutoCloseable {
    private final int port = Ports.free();
    private final StringWriter output = new StringWriter();
    private final Thread thread;

    LocalConsole(Terminal terminal, String name, String... options) {
        List<String> words = new ArrayList<>(List.of("console", "--port", Integer.toString(port), "--name", name));
        words.addAll(List.of(options));
        thread = new Thread(() -> terminal.run(output, words.toArray(String[]::new)), "console");
        thread.start();
        await("the console").atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> {
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            return true;
        });
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    /** Returns the query of the address that the command prints if it has credentials. */
    String keyQuery() {
        await("the address")
                .atMost(Duration.ofSeconds(60))
                .until(() -> output.toString().contains("Ctrl-C"));
        return output.toString().replaceFirst("(?s).*(\\?key=\\w+).*", "$1");
    }

    @Override
    public void close() {
        thread.interrupt();
        await("the end of the console").atMost(Duration.ofSeconds(60)).until(() -> !thread.isAlive());
    }
}
