package dev.baton.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import dev.baton.spring.ClosedPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * Compares the startup failure reports with the golden files in {@code analyses}. {@code -Dbaton.golden.write=true}
 * regenerates the files; review the diff afterwards.
 */
class FailureAnalysesTest {
    private static final Path GOLDEN = Path.of("src", "test", "resources", "analyses");

    /** On a busy machine, a test server can answer too late, but not on every attempt. */
    private static final int ATTEMPTS_MAX = 5;

    @Test
    void nothingListens() throws IOException {
        try (ClosedPort nobody = new ClosedPort()) {
            golden("nothing-listens", nobody.port(), waiting(nobody.port()));
        }
    }

    @Test
    void noSuchHost() throws IOException {
        golden(
                "no-such-host",
                0,
                "baton.connect-string=host.invalid:2181",
                "baton.startup=wait",
                "baton.startup-timeout=100ms");
    }

    @Test
    void aWebServer() throws IOException {
        HttpServer web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        ExecutorService threads = Executors.newCachedThreadPool();
        web.setExecutor(threads);
        web.start();
        try {
            golden(
                    "a-web-server",
                    web.getAddress().getPort(),
                    waiting(web.getAddress().getPort()));
        } finally {
            web.stop(0);
            threads.shutdownNow();
        }
    }

    @Test
    void aServerThatSpeaksFirst() throws IOException {
        answering("SSH-2.0-OpenSSH_9.2\r\n", port -> golden("speaks-first", port, waiting(port)));
    }

    @Test
    void aPortWithTls() throws IOException {
        answering("\u0015\u0003\u0003\u0000\u0002\u0002\n", port -> golden("encrypted-port", port, waiting(port)));
    }

    @Test
    void noQuorum() throws IOException {
        answering(
                "This ZooKeeper instance is not currently serving requests\n",
                port -> golden("no-quorum", port, waiting(port)));
    }

    @Test
    void silence() throws IOException {
        answering(null, port -> golden("silence", port, waiting(port)));
    }

    @Test
    void tlsToAPortWithoutTls() throws IOException {
        answering("Zookeeper version: 3.9.5\n", port -> {
            String[] properties = Arrays.copyOf(waiting(port), 4);
            properties[3] = "baton.ssl.enabled=true";
            golden("plain-port", port, properties);
        });
    }

    @Test
    void noSuchBundle() throws IOException {
        golden("no-such-bundle", 0, "baton.ssl.bundle=shop");
    }

    @Test
    void aWrongConnectString() throws IOException {
        golden("wrong-connect-string", 0, "baton.connect-string=zk1:2181,zk2:client");
    }

    /** Each case gives the expected report, the Spring Boot version, and the starters on the class path. */
    @ParameterizedTest
    @CsvSource({
        "starter-for-boot-4, 3.5.16, baton-spring-boot-starter",
        "starter-for-boot-3, 4.2.0, baton-spring-boot3-starter",
        "both-starters, 4.2.0, baton-spring-boot-starter baton-spring-boot3-starter",
        "old-spring-boot, 3.4.3, baton-spring-boot3-starter"
    })
    void anUnsupportedVersion(String name, String springBoot, String starters) throws IOException {
        RuntimeException failure = catchThrowableOfType(
                UnsupportedSpringBootException.class,
                () -> SpringBootVersionCheck.check(springBoot, List.of(starters.split(" "))));
        compare(name, print(analyze(failure)));
    }

    @Test
    void aSupportedVersion() {
        SpringBootVersionCheck.check("3.4.4", List.of("baton-spring-boot3-starter"));
        SpringBootVersionCheck.check("3.4.13", List.of("baton-spring-boot3-starter"));
        SpringBootVersionCheck.check("3.5.16", List.of("baton-spring-boot3-starter"));
        SpringBootVersionCheck.check("4.2.0", List.of("baton-spring-boot-starter"));
        SpringBootVersionCheck.check("4.2.0", List.of());
    }

    private static String[] waiting(int port) {
        return new String[] {
            "baton.connect-string=127.0.0.1:" + port, "baton.startup=wait", "baton.startup-timeout=500ms"
        };
    }

    private interface Check {
        void on(int port) throws IOException;
    }

    /** Opens a port that sends the same greeting on each connection, or nothing, and reads everything. */
    private static void answering(@Nullable String greeting, Check check) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture.runAsync(() -> serve(listener, greeting), FailureAnalysesTest::daemon);
            check.on(listener.getLocalPort());
        }
    }

    private static void serve(ServerSocket listener, @Nullable String greeting) {
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                daemon(() -> converse(socket, greeting));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private static void converse(Socket socket, @Nullable String greeting) {
        try (socket) {
            InputStream in = socket.getInputStream();
            if (greeting == null) {
                in.transferTo(OutputStream.nullOutputStream());
            } else {
                in.readNBytes(4);
                socket.getOutputStream().write(greeting.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException gone) {
            // The client has closed the connection.
        }
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "fake-server");
        thread.setDaemon(true);
        thread.start();
    }

    private static void golden(String name, int port, String... properties) throws IOException {
        String seen = analysis(port, properties);
        for (int attempt = 1; attempt < ATTEMPTS_MAX && !isExpected(name, seen); attempt++) {
            seen = analysis(port, properties);
        }
        compare(name, seen);
    }

    private static String analysis(int port, String... properties) {
        StringBuilder seen = new StringBuilder();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, BatonAutoConfiguration.class))
                .withPropertyValues("baton.close-timeout=100ms")
                .withPropertyValues(properties)
                .run(context -> {
                    assertThat(context).hasFailed();
                    seen.append(print(analyze(context.getStartupFailure())));
                });
        String text = seen.toString().replace(ClosedPort.refusal(), "REFUSAL");
        return port == 0 ? text : text.replace(":" + port, ":PORT");
    }

    private static boolean isExpected(String name, String text) throws IOException {
        Path file = GOLDEN.resolve(name + ".txt");
        return Files.exists(file) && text.equals(Files.readString(file));
    }

    private static void compare(String name, String text) throws IOException {
        Path file = GOLDEN.resolve(name + ".txt");
        if (Boolean.getBoolean("baton.golden.write")) {
            Files.writeString(file, text);
        }
        assertThat(text).isEqualTo(Files.readString(file));
    }

    /** Uses the registered analyzers, as Spring Boot does. */
    private static FailureAnalysis analyze(Throwable failure) {
        // Spring Boot's own analyzers need constructor arguments that only Spring Boot can supply.
        List<FailureAnalyzer> analyzers = SpringFactoriesLoader.forDefaultResourceLocation()
                .load(
                        FailureAnalyzer.class,
                        (type, name, error) -> assertThat(name).startsWith("org.springframework."));
        return analyzers.stream()
                .filter(analyzer -> analyzer.getClass().getName().startsWith("dev.baton."))
                .map(analyzer -> analyzer.analyze(failure))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no analyzer for", failure));
    }

    private static String print(FailureAnalysis analysis) {
        return "Description:\n\n" + analysis.getDescription() + "\n\nAction:\n\n" + analysis.getAction() + "\n";
    }
}
