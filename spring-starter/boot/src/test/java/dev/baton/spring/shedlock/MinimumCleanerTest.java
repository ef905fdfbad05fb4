package dev.baton.spring.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@BatonTest
@Timeout(180)
class MinimumCleanerTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final String root = "/" + UUID.randomUUID();
    private final BatonClient client;

    MinimumCleanerTest(BatonClient client) {
        this.client = client;
    }

    private void write(String task, long millis) {
        client.create(
                root + "/" + task + "#minimum",
                Long.toString(millis).getBytes(StandardCharsets.US_ASCII),
                CreateOptions.DEFAULT.withParents());
    }

    private List<String> minimums() {
        return client.getChildren(root).names().stream()
                .filter(name -> name.endsWith("#minimum"))
                .toList();
    }

    private static LockConfiguration task(String name, Duration atLeast) {
        return new LockConfiguration(Instant.now(), name, DAY, atLeast);
    }

    @Test
    void deletesOnlyMinimumsThatAreOver() {
        write("over", 0);
        write("running", DAY.toMillis());

        new MinimumCleaner(client, root).clean();

        assertThat(minimums()).containsExactly("running#minimum");
    }

    @Test
    void aMinimumAppliesDespiteTheExtensionOfALaterRelease() {
        CreateOptions withParents = CreateOptions.DEFAULT.withParents();
        client.create(root + "/over#minimum", "0 by=new".getBytes(StandardCharsets.US_ASCII), withParents);
        client.create(root + "/running#minimum", "86400000 by=new".getBytes(StandardCharsets.US_ASCII), withParents);
        BatonLockProvider provider = new BatonLockProvider(client, root);

        provider.lock(task("over", Duration.ZERO)).orElseThrow().unlock();
        assertThat(provider.lock(task("running", Duration.ZERO))).isEmpty();
    }

    @Test
    void aMinimumThatCannotBeDeletedDoesNotKeepTheOthers() {
        write("over", 0);
        write("with-child", 0);
        client.create(root + "/with-child#minimum/child", new byte[0]);
        client.create(root + "/corrupt#minimum", new byte[0]);
        client.create(
                root + "/unreadable#minimum",
                new byte[0],
                CreateOptions.DEFAULT.withAcl(List.of(new Acl(Perms.WRITE, AclId.ANYONE))));

        new MinimumCleaner(client, root).clean();

        assertThat(minimums()).containsExactlyInAnyOrder("with-child#minimum", "corrupt#minimum", "unreadable#minimum");
    }

    /**
     * The cleaner must not delete a new holder's {@code lockAtLeastFor} znode. Between the cleaner's read and its
     * delete, the test runs a second cleaner and lets a new holder acquire the task's lock.
     */
    @Test
    void keepsTheMinimumOfANewHolder(@ConnectString String servers) {
        write("task", 0);
        AtomicReference<SimpleLock> acquired = new AtomicReference<>();
        Thread cleaning = Thread.currentThread();
        RequestListener beforeDeletion = new RequestListener() {
            @Override
            public Pending onStart(String operation, String path) {
                if (operation.matches("multi|transaction") && Thread.currentThread() == cleaning) {
                    new MinimumCleaner(client, root).clean();
                    acquired.set(new BatonLockProvider(client, root)
                            .lock(task("task", DAY))
                            .orElse(null));
                }
                return null;
            }

            @Override
            public void onEnd(String operation, String path, long elapsedNanos, BatonException error) {
                // Only the start of a request matters to this listener.
            }
        };

        try (BatonClient slow = BatonClient.connect(ClientOptions.of(servers).withRequestListener(beforeDeletion))) {
            new MinimumCleaner(slow, root).clean();
        }

        assertThat(acquired.get()).isNotNull();
        assertThat(minimums()).containsExactly("task#minimum");
        acquired.get().unlock();
    }

    @Test
    @Tag("extended")
    void aProviderCleansUpInTheBackground() {
        write("of-a-dead-instance", 0);

        new BatonLockProvider(client, root)
                .lock(task("own", Duration.ofMillis(1)))
                .orElseThrow()
                .unlock();

        await().atMost(Duration.ofSeconds(60)).until(() -> minimums().isEmpty());
    }

    @Test
    @Tag("extended")
    void aClosedContextStopsCleaningUpWithAClientThatOutlivesIt() {
        write("of-a-dead-instance", 0);
        new ApplicationContextRunner()
                .withBean(LockProvider.class, () -> new BatonLockProvider(client, root))
                .run(context -> context.getBean(LockProvider.class)
                        .lock(task("own", Duration.ZERO))
                        .orElseThrow()
                        .unlock());

        // The first pass would begin after five seconds.
        await().during(Duration.ofSeconds(7))
                .atMost(Duration.ofSeconds(60))
                .until(() -> !minimums().isEmpty());
    }
}
