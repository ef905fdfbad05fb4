package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Measures how fast embedded servers start, and what they leave behind. The test prints the times. Its limits are
 * generous, because other programs may be using the machine too.
 */
@Isolated
@Timeout(300)
class EmbeddedLimitsTest {
    /** Whether to measure more starts and run more ensembles side by side, which {@code -Dbaton.full=true} enables. */
    private static final boolean FULL = Boolean.getBoolean("baton.full");

    private static final int ROUNDS = FULL ? 9 : 1;
    private static final int ROUNDS_BEFORE = FULL ? 3 : 1;
    private static final int ENSEMBLES = FULL ? 30 : 5;
    private static final int STARTING_TOGETHER = 4;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void aWarmServerStartsQuickly() throws Exception {
        long best = bestMicros("start of an embedded server", () -> {
            long begun = System.nanoTime();
            try (EmbeddedBaton server = EmbeddedBaton.start()) {
                assertThat(server.isRunning()).isTrue();
                return System.nanoTime() - begun;
            }
        });
        assertThat(best).isLessThan(1_000_000);
    }

    @Test
    void aWarmEnsembleOfThreeSoonAcceptsAWrite() throws Exception {
        long best = bestMicros("first write to an embedded ensemble of three", () -> {
            long begun = System.nanoTime();
            try (EmbeddedEnsemble servers = EmbeddedEnsemble.start(3, EmbeddedEnsembleTest.PATIENT);
                    BatonClient client = BatonClient.connect(servers.connectString())) {
                client.create("/first", null);
                return System.nanoTime() - begun;
            }
        });
        assertThat(best).isLessThan(10_000_000);
    }

    /** Returns the best time, which depends least on other programs. The first rounds only load classes. */
    private static long bestMicros(String what, Callable<Long> measured) throws Exception {
        long[] micros = new long[ROUNDS];
        for (int i = -ROUNDS_BEFORE; i < ROUNDS; i++) {
            long nanos = measured.call();
            if (i >= 0) {
                micros[i] = nanos / 1_000;
            }
        }
        Arrays.sort(micros);
        System.out.println(what + ": median " + micros[ROUNDS / 2] + " us, best " + micros[0] + " us, worst "
                + micros[ROUNDS - 1] + " us");
        return micros[0];
    }

    @Test
    @Tag("extended")
    void manyEnsemblesRunSideBySideAndLeaveNothing() throws InterruptedException, ExecutionException {
        Set<String> threadsBefore = threads();
        List<EmbeddedEnsemble> ensembles = new ArrayList<>();
        ExecutorService starters = Executors.newFixedThreadPool(STARTING_TOGETHER);
        long begun = System.nanoTime();
        List<Future<EmbeddedEnsemble>> starting = new ArrayList<>();
        for (int i = 0; i < ENSEMBLES; i++) {
            starting.add(starters.submit(() -> EmbeddedEnsemble.start(3, EmbeddedEnsembleTest.PATIENT)));
        }
        for (Future<EmbeddedEnsemble> ensemble : starting) {
            ensembles.add(ensemble.get());
        }
        starters.shutdown();
        System.out.println(ENSEMBLES + " embedded ensembles of three run after "
                + Duration.ofNanos(System.nanoTime() - begun).toMillis() + " ms");
        for (EmbeddedEnsemble servers : ensembles) {
            ClientOptions options = ClientOptions.of(servers.connectString()).withOperationTimeout(LIMIT);
            try (BatonClient client = BatonClient.connect(options)) {
                client.create("/only-here", null);
            }
        }
        List<String> addresses = ensembles.stream()
                .flatMap(servers -> servers.members().stream())
                .map(TestMember::connectString)
                .toList();
        List<Path> directories = ensembles.stream()
                .map(servers -> servers.server(1).options().dataDir().getParent())
                .toList();
        assertThat(addresses).hasSize(3 * ENSEMBLES).doesNotHaveDuplicates();
        assertThat(directories).allMatch(Files::isDirectory);

        ensembles.forEach(EmbeddedEnsemble::close);

        assertThat(directories).noneMatch(Files::exists);
        assertThat(addresses).noneMatch(EmbeddedLimitsTest::answers);
        await().atMost(LIMIT).untilAsserted(() -> assertThat(threads()).isSubsetOf(threadsBefore));
    }

    private static Set<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("baton"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean answers(String address) {
        int colon = address.indexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
