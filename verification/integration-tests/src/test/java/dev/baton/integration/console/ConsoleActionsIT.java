package dev.baton.integration.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.integration.harness.Terminal;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.RetryingItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** The pages for jobs, queues and services state only what they know, and change only what they have shown. */
@ExtendWith({Browser.Needed.class, ServerLogs.class})
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleActionsIT {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final WorkQueueOptions<Object> ONE_ATTEMPT = WorkQueueOptions.DEFAULT.withMaxAttempts(1);

    private ServerUnderTest server;
    private BatonClient client;
    private Terminal terminal;
    private LocalConsole console;
    private Browser browser;

    @BeforeAll
    void start() {
        String admin = Integer.toString(Ports.free());
        server = ServerProduct.BATON
                .server(ServerSettings.forSuites()
                        .withConfig("admin.enableServer", "true")
                        .withConfig("admin.serverPort", admin))
                .start();
        client = BatonClient.connect(server.connectString());
        Acl operator = new Acl(Perms.ALL, new AclId("digest", "operator:7jWRZ6rRChO2XKqMVWLii1hb7YQ="));
        client.setAcl("/", List.of(new Acl(Perms.ALL, AclId.ANYONE), operator), BatonClient.ANY_VERSION);
        terminal = new Terminal(Map.of("CONNECT", server.connectString(), "ADMIN", "http://127.0.0.1:" + admin));
        console = new LocalConsole(terminal, "shop");
        browser = new Browser(console.url());
    }

    @AfterAll
    void stop() {
        browser.close();
        console.close();
        client.close();
        server.close();
    }

    @Test
    void aRunWhoseInstanceHasDiedIsNotRunning() {
        try (BatonClient dying = BatonClient.connect(server.connectString())) {
            ScheduledJob job = DistributedScheduler.on(dying, "/died", "vm:1")
                    .schedule("export", YEAR, run -> new CountDownLatch(1).await());
            job.runNow();
            browser.open("jobs?root=/died&path=/died/export", "Running");
        }

        browser.open("jobs?root=/died&path=/died/export", "No instance is up");
        assertThat(browser.text())
                .contains("Abandoned", "vm:1 crashed or lost the job's lock")
                .doesNotContain("Running", "1970");
        assertThat(terminal.run("jobs", "/died/export")).contains("ABANDONED").doesNotContainIgnoringCase("running");
    }

    @Test
    void cancellingSparesALaterRun() {
        Semaphore permits = new Semaphore(0);
        try (ScheduledJob job =
                DistributedScheduler.on(client, "/later", "vm:1").schedule("export", YEAR, run -> permits.acquire())) {
            job.runNow();
            browser.open("jobs?root=/later", "Running");
            browser.signIn();
            browser.click("Cancel…");
            String command = command();
            permits.release();
            job.runNow();
            soon().until(() -> outcomes(job).equals(List.of(JobOutcome.RUNNING, JobOutcome.DONE)));

            assertThat(confirm()).contains("The run had already ended");
            assertThat(run(command)).contains("is not in progress");
            assertThat(outcomes(job)).containsExactly(JobOutcome.RUNNING, JobOutcome.DONE);

            browser.open("jobs?root=/later", "Running");
            browser.click("Cancel…");
            assertThat(run(command())).contains("Cancelled");
            soon().until(() -> outcomes(job).equals(List.of(JobOutcome.FAILED, JobOutcome.DONE)));
        }
    }

    @Test
    void aCancelledRunHasNotFailed() {
        try (ScheduledJob job = DistributedScheduler.on(client, "/cancelled", "vm:1")
                .schedule("export", YEAR, run -> new CountDownLatch(1).await())) {
            job.runNow();
            soon().until(job::cancel);
            soon().until(() -> outcomes(job).equals(List.of(JobOutcome.FAILED)));

            browser.open("jobs?root=/cancelled&path=/cancelled/export", "manual");
            assertThat(browser.text()).contains("Cancelled", "0 failed").doesNotContain("Failed");
            assertThat(terminal.run("jobs", "/cancelled/export"))
                    .contains("CANCELLED")
                    .doesNotContain("FAILED", "failed on");
            assertThat(client.getData("/cancelled/export/state").text()).doesNotContain("CANCELLED");
        }
    }

    @Test
    void aFilterMatchesWhatIsShown() {
        try (ScheduledJob job =
                DistributedScheduler.on(client, "/shown", "vm:1").schedule("export", YEAR, run -> {})) {
            job.runNow();
            browser.open("jobs?root=/shown", "Succeeded");

            browser.fill("input[type=search]", "done");
            assertThat(browser.text()).contains("No jobs match.");
            browser.fill("input[type=search]", "succeeded");
            assertThat(browser.text()).contains("export");
        }
    }

    @Test
    void aFilterStaysWithItsList() {
        try (WorkQueue<String> first = failing("/one/first", ONE_ATTEMPT);
                WorkQueue<String> second = failing("/one/second", ONE_ATTEMPT);
                WorkQueue<String> other = failing("/two/other", ONE_ATTEMPT)) {
            kill(first, "tea");
            kill(second, "coffee");
            kill(other, "milk");
            browser.open("queues?root=/one", "2 queues");
            browser.fill("input[type=search]", "first");
            go("queues?root=/two", "1 queue with");
            assertThat(browser.text()).contains("other");

            go("queues?root=/one&path=/one/first", "tea");
            browser.fill(".below input", "tea");
            go("queues?root=/one&path=/one/second", "coffee");
            browser.fill(".below input", "coffee");
            go("queues?root=/one&path=/one/second&list=retrying", "no items in retry");
            go("queues?root=/one&path=/one/second", "coffee");
            assertThat(browser.run("return document.querySelector('.below input').value"))
                    .isEqualTo("");
        }
    }

    @Test
    void requeuingSparesLaterDeadLetters() {
        try (WorkQueue<String> queue = failing("/requeue/orders", ONE_ATTEMPT)) {
            kill(queue, "first", "second");
            browser.open("queues?root=/requeue&path=/requeue/orders", "second");
            browser.signIn();
            browser.click("Requeue all…");
            kill(queue, "later");
            queue.pause();

            assertThat(confirm()).contains("Requeued 2 dead letters.");
            assertThat(queue.deadLetters()).map(DeadLetter::value).containsExactly("later");
        }
    }

    @Test
    void theCommandPurgesWhatTheButtonWould() {
        try (WorkQueue<String> queue = failing("/purge/orders", ONE_ATTEMPT)) {
            kill(queue, "first", "second");
            browser.open("queues?root=/purge&path=/purge/orders", "second");
            browser.click("Purge all…");
            kill(queue, "later");

            assertThat(run(command() + " --yes")).contains("Deleted 2 dead letters.");
            assertThat(queue.deadLetters()).map(DeadLetter::value).containsExactly("later");
        }
    }

    @Test
    void purgingSparesADeadLetterWithTheSameId() {
        String path = "/twins/orders";
        try (WorkQueue<String> queue = failing(path, ONE_ATTEMPT)) {
            kill(queue, "first");
        }
        client.delete(path);
        try (WorkQueue<String> queue = failing(path, ONE_ATTEMPT)) {
            kill(queue, "second");
            assertThat(queue.deadLetters().stream().map(DeadLetter::id).distinct())
                    .hasSize(1);
            browser.open("queues?root=/twins&path=" + path, "second");
            browser.signIn();
            browser.clickInRow("first", "Purge…");

            assertThat(confirm()).contains("Purged 1 dead letter.");
            assertThat(queue.deadLetters()).map(DeadLetter::value).containsExactly("second");
        }
    }

    @Test
    void anOperatorPausesAQueueAndRetriesWhatIsShown() {
        String longValue = "{\"note\":\"" + "x".repeat(5_000) + "\"}";
        AtomicBoolean broken = new AtomicBoolean(true);
        var options = WorkQueueOptions.DEFAULT.withBackoff(Duration.ofHours(1), Duration.ofHours(1));
        try (WorkQueue<String> queue = WorkQueue.on(client, "/retry/mails", DataCodec.utf8(), options);
                ServiceRegistration unused = register("mailer", "mailer-1")) {
            queue.consume(1, item -> {
                if (broken.get()) {
                    throw new IOException("The mail server did not respond within 5 s");
                }
            });
            queue.putAll(List.of(longValue, "receipt"));
            soon().until(() -> queue.status().delayed() == 2);
            browser.open("queues?root=/retry&path=/retry/mails&list=retrying", "did not respond");
            assertThat(browser.text()).contains(":" + ProcessHandle.current().pid() + " mailer-1");
            assertThat((Number) browser.run("return document.querySelector('.below summary').offsetWidth"))
                    .as("the width of an error")
                    .matches(width -> width.intValue() > 300);
            browser.run("document.querySelector('.below summary').click()");
            browser.awaitText("(ConsoleActionsIT.java:");
            browser.checkOnEachScreen("retries");

            browser.signIn();
            browser.click("Retry all…");
            String command = command();
            queue.put("later");
            soon().until(() -> queue.status().delayed() == 3);
            broken.set(false);
            assertThat(confirm()).contains("2 items");
            soon().until(() -> queue.size() == 1);
            assertThat(run(command)).contains("0 items");
            assertThat(queue.retryingItems()).map(RetryingItem::value).containsExactly("later");

            browser.click("Pause…");
            confirm();
            assertThat(queue.status().paused()).isTrue();
            browser.awaitText("Resume…");
            browser.click("Resume…");
            confirm();
            assertThat(queue.status().paused()).isFalse();

            browser.awaitText("later");
            browser.run("document.querySelector('.below a[href*=services]').click()");
            browser.awaitText("Registered");
            assertThat(browser.run("return document.querySelector('tr.chosen').innerText"))
                    .asString()
                    .contains("mailer-1", ":" + ProcessHandle.current().pid());
        }
    }

    @Test
    void takingOutSparesAnInstanceThatHasRegisteredSince() {
        try (ServiceRegistration unused = register("stock", "stock-1")) {
            browser.open("services", "stock-1");
            browser.signIn();
            browser.clickInRow("stock-1", "Take out…");
        }
        soon().until(() -> client.exists("/services/stock/stock-1").isEmpty());
        try (ServiceRegistration restarted = register("stock", "stock-1")) {
            assertThat(confirm()).contains("has registered again");
            assertThat(restarted.isDisabled()).isFalse();
        }
    }

    private ServiceRegistration register(String service, String id) {
        ServiceRegistration registration =
                ServiceDiscovery.on(client, "/services").register(ServiceInstance.of(service, id, "127.0.0.1", 8080));
        registration.registered().join();
        return registration;
    }

    private WorkQueue<String> failing(String path, WorkQueueOptions<Object> options) {
        WorkQueue<String> queue = WorkQueue.on(client, path, DataCodec.utf8(), options);
        queue.consume(1, item -> {
            throw new IOException("refused");
        });
        return queue;
    }

    /** Puts items, and waits until they are dead letters. */
    private static void kill(WorkQueue<String> queue, String... values) {
        int before = queue.status().deadLetters();
        queue.putAll(List.of(values));
        soon().until(() -> queue.status().deadLetters() == before + values.length);
    }

    private void go(String page, String text) {
        browser.run("location.hash = '/' + arguments[0]", page);
        browser.awaitText(text);
    }

    /** Confirms the change in the dialog, closes it, and returns what it has reported. */
    private String confirm() {
        browser.run("document.querySelector('dialog .danger').click()");
        String report = soon().until(
                        () -> String.valueOf(
                                browser.run("return document.querySelector('dialog [role=status]').innerText")),
                        status -> !status.isEmpty() && !status.startsWith("Waiting"));
        browser.click("Close");
        return report;
    }

    /** Returns the command that the dialog shows. */
    private String command() {
        return String.valueOf(browser.run("return document.querySelector('dialog .copy pre').textContent"));
    }

    private String run(String command) {
        assertThat(command).startsWith("baton --connect " + server.connectString());
        return terminal.run(command.substring("baton ".length()).split(" "));
    }

    private static List<JobOutcome> outcomes(ScheduledJob job) {
        return job.history().stream().map(JobRun::outcome).toList();
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60));
    }
}
