package dev.baton.oldest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.baton.client.BatonClient;
import dev.baton.client.cache.NearCache;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.EmbeddedBaton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs an application with the versions of Baton's dependencies that this module's POM pins. */
class OldestDependenciesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @ParameterizedTest
    @CsvSource({
        "org.slf4j.Logger, SLF4J",
        "ch.qos.logback.classic.Logger, Logback",
        "com.github.benmanes.caffeine.cache.Cache, Caffeine",
        "com.fasterxml.jackson.core.JsonParser, Jackson"
    })
    void thePageNamesTheVersionThatRunsHere(Class<?> type, String library) throws IOException {
        Path jar =
                Path.of(type.getProtectionDomain().getCodeSource().getLocation().getPath());
        String version = jar.getParent().getFileName().toString();

        assertThat(Files.readAllLines(Path.of("../../docs/reference/versions.md")))
                .anyMatch(line -> line.startsWith("| " + library) && line.contains("| " + version + " |"));
    }

    /** Covers the code that the next test does not run, such as TLS and error paths. */
    @Test
    void everyMemberThatBatonUsesExists() {
        List<String> missing = new ClassFileImporter()
                .importPackages("dev.baton").stream()
                        // The runnable server's logging, which no embedded server uses, comes with its own Logback.
                        .filter(type -> !type.getPackageName().equals("dev.baton.server.main"))
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access -> isLibrary(access.getTargetOwner()))
                        // ArchUnit does not find this method of Object on an interface.
                        .filter(access -> !access.getName().equals("getClass"))
                        .filter(access -> access.getTarget().resolveMember().isEmpty())
                        .map(JavaAccess::getDescription)
                        .toList();

        assertThat(missing).isEmpty();
    }

    @Test
    void anApplicationWorksAndLogs() throws InterruptedException {
        List<LogRecord> logged = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("dev.baton.recipes");
        logger.addHandler(new StreamHandler() {
            @Override
            public void publish(LogRecord line) {
                logged.add(line);
            }
        });
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = BatonClient.connect(server.connectString());
                NearCache cache = NearCache.on(client, "/")) {
            client.create("/value", "7".getBytes(UTF_8));
            assertThat(cache.get("/value")).isPresent();

            ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
            discovery
                    .register(ServiceInstance.of("orders", "host", 1).withPayload("{\"cores\":8}"))
                    .awaitRegistered(PATIENCE);
            assertThat(discovery.queryForInstances("orders"))
                    .extracting(ServiceInstance::payload)
                    .containsExactly("{\"cores\":8}");
            ConfigStore.on(client, "/config").publish(ConfigUpdate.of(Map.of("key", "value"), "operator", "a test"));

            LockHandle lock = Mutex.on(client, "/lock").acquire(PATIENCE);
            server.expireSession(client.sessionId());
            await().atMost(PATIENCE).until(() -> lock.lost().isDone() && !logged.isEmpty());
            Mutex.on(client, "/lock").acquire(PATIENCE).release();
        }

        assertThat(logged).anySatisfy(line -> {
            assertThat(line.getMessage()).contains("the lock is lost", "/lock/");
            assertThat(line.getSourceClassName()).startsWith(logger.getName());
        });
    }

    private static boolean isLibrary(JavaClass type) {
        return type.getName().matches("(org\\.slf4j|ch\\.qos|com\\.github\\.benmanes|com\\.fasterxml)\\..*");
    }
}
