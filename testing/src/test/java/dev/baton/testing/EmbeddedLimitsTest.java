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
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks that many embedded servers can run side by side, and what they leave behind. */
@Isolated
@Timeout(300)
class EmbeddedLimitsTest {
    private static final int ENSEMBLES = Boolean.getBoolean("baton.full") ? 30 : 5;
    private static final int STARTING_TOGETHER = 4;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    @Tag("extended")
    void manyEnsemblesRunSideBySideAndLeaveNothing() throws InterruptedException, ExecutionException {
        Set<String> threadsBefore = threads();
        List<EmbeddedEnsemble> ensembles = new ArrayList<>();
        ExecutorService starters = Executors.newFixedThreadPool(STARTING_TOGETHER);
        List<Future<EmbeddedEnsemble>> starting = new ArrayList<>();
        for (int i = 0; i < ENSEMBLES; i++) {
            starting.add(starters.submit(() -> EmbeddedEnsemble.start(3, EmbeddedEnsembleTest.PATIENT)));
        }
        for (Future<EmbeddedEnsemble> ensemble : starting) {
            ensembles.add(ensemble.get());
        }
        starters.shutdown();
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
