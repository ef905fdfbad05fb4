package dev.baton.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal;
import dev.baton.cli.main.BatonMain;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.RetryingItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code baton queues} changes only the items that the operator has chosen. */
@Timeout(120)
class QueuesCommandTest {
    @TempDir
    Path dir;

    private BatonServer server;
    private BatonClient client;

    @BeforeEach
    void start() {
        server = BatonServer.start(ServerOptions.DEFAULT
                .withDataDir(dir)
                .withClientPort(0)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with("forceSync", "no")
                .with("preAllocSize", "64"));
        client = BatonClient.connect("127.0.0.1:" + server.clientPort());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void requeuesOnlyWhatItsQuestionHasCounted() {
        WorkQueue<String> queue =
                WorkQueue.on(client, "/mails", DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxAttempts(1));
        fail(queue, "counted");
        Terminal slowOperator = new Terminal() {
            @Override
            public int columns(Stream stream) {
                return 0;
            }

            @Override
            public boolean isInteractive() {
                return true;
            }

            @Override
            public String readLine() {
                fail(queue, "later");
                return "y";
            }
        };

        assertThat(run(slowOperator, "queues --requeue /mails")).contains("Requeue 1 dead", "Requeued 1 dead");
        assertThat(queue.deadLetters()).map(DeadLetter::value).containsExactly("later");
    }

    @Test
    void retriesOnlyWhatItsFilterSelects() {
        Duration hour = Duration.ofHours(1);
        WorkQueue<String> queue =
                WorkQueue.on(client, "/mails", DataCodec.utf8(), WorkQueueOptions.DEFAULT.withBackoff(hour, hour));
        fail(queue, "timeout");
        fail(queue, "bug");

        assertThat(run(Terminal.NONE, "queues --retry-now /mails --error typo")).contains("0 items");
        assertThat(run(Terminal.NONE, "queues --retry-now /mails --error timeout"))
                .contains("1 items");
        assertThat(queue.retryingItems())
                .filteredOn(item -> item.nextAttempt()
                        .orElseThrow()
                        .isAfter(item.failingSince().plus(Duration.ofMinutes(10))))
                .map(RetryingItem::value)
                .containsExactly("bug");
    }

    /** Puts an item, and fails it with its value as the error. */
    private static void fail(WorkQueue<String> queue, String value) {
        queue.put(value);
        try {
            queue.take(Duration.ofSeconds(60)).fail(new IllegalStateException(value));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private String run(Terminal terminal, String command) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        Settings settings = new Settings(Map.of("BATON_CONNECT", "127.0.0.1:" + server.clientPort()), dir, terminal);
        assertThat(BatonMain.run(settings, out, out, command.split(" ")))
                .as("%s", text)
                .isZero();
        return text.toString();
    }
}
