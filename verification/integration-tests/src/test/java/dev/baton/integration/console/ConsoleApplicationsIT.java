package dev.baton.integration.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.integration.harness.Terminal;
import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.openqa.selenium.Keys;

/** Tests the pages of {@code baton console} that show the work of applications, against both servers. */
@ExtendWith({Browser.Needed.class, ServerLogs.class})
@Tag("extended")
class ConsoleApplicationsIT {
    private static final int LETTERS = 1_000;
    private static final int MARGIN = 16;
    private static final Acl OPERATOR =
            new Acl(Perms.ALL, new AclId("digest", "operator:7jWRZ6rRChO2XKqMVWLii1hb7YQ="));

    @Nested
    class OnApache extends Pages {
        OnApache() {
            super(ServerProduct.APACHE);
        }
    }

    @Nested
    class OnBaton extends Pages {
        OnBaton() {
            super(ServerProduct.BATON);
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Pages {
        private final ServerProduct product;
        private ServerUnderTest server;
        private BatonClient client;
        private LocalConsole console;
        private Browser browser;

        Pages(ServerProduct product) {
            this.product = product;
        }

        @BeforeAll
        void start() {
            String admin = Integer.toString(Ports.free());
            server = product.server(ServerSettings.forSuites()
                            // Apache's admin HTTP API needs Jetty, which these tests lack.
                            .withConfig("admin.enableServer", Boolean.toString(product == ServerProduct.BATON))
                            .withConfig("admin.serverPort", admin))
                    .start();
            client = BatonClient.connect(server.connectString());
            client.setAcl("/", List.of(new Acl(Perms.ALL, AclId.ANYONE), OPERATOR), BatonClient.ANY_VERSION);
            console = new LocalConsole(
                    new Terminal(Map.of("CONNECT", server.connectString(), "ADMIN", "http://127.0.0.1:" + admin)),
                    "shop");
            browser = new Browser(console.url());
        }

        @AfterAll
        void stop() {
            browser.close();
            console.close();
            client.close();
            server.close();
        }

        private static ConditionFactory soon() {
            return await().atMost(Duration.ofSeconds(60));
        }

        @Test
        void withCredentialsTheConsoleAdmitsABrowserThatHasOpenedItsAddress() {
            Terminal terminal = new Terminal(Map.of("CONNECT", server.connectString(), "AUTH", "digest:a:b"));
            try (LocalConsole keyed = new LocalConsole(terminal, "shop")) {
                Browser visitor = browser.at(keyed.url());
                visitor.open("tree", "The key is missing");
                assertThat(visitor.text()).contains("Open the address that 'baton console' has printed");

                visitor.run("setTimeout(() => location.assign(arguments[0]))", "/" + keyed.keyQuery() + "#/tree");
                visitor.awaitText("zookeeper");
                assertThat(visitor.text()).contains("Started as a").doesNotContain("a:b");
                assertThat(visitor.run("return location.href")).isEqualTo(keyed.url() + "/#/tree");

                visitor.open("tree", "zookeeper"); // a bookmark has no key
                visitor.run("setTimeout(() => location.assign('about:blank'))");
            }
        }

        @Test
        void anOperatorFindsAFailedJobAndRunsItAgain() {
            DistributedScheduler scheduler = DistributedScheduler.on(client, "/scopes/shop/jobs", "orders-1");
            AtomicBoolean broken = new AtomicBoolean();
            try (ScheduledJob report =
                            scheduler.schedule(JobSpec.of("sales-report", "0 0 3 1 * *", ZoneOffset.UTC), run -> {
                                if (broken.get()) {
                                    throw new IOException("Connection to reports.example:5432 refused");
                                }
                            });
                    ScheduledJob cleanUp = scheduler.schedule("clean-up", Duration.ofHours(1), run -> {});
                    ScheduledJob export = scheduler.schedule(
                            JobSpec.of("export", "0 30 2 1 * *", ZoneOffset.UTC),
                            run -> new CountDownLatch(1).await())) {
                browser.open("jobs", "3 jobs: 0 failed");
                report.runNow();
                soon().until(() -> outcomes(report).equals(List.of(JobOutcome.DONE)));
                broken.set(true);
                report.runNow();
                export.runNow();
                browser.awaitText("1 failed last time");
                browser.signIn();
                browser.clickInRow("clean-up", "Pause…");
                browser.confirm("Pause this job");
                assertThat(cleanUp.status().paused()).isTrue();
                browser.awaitText("1 paused");
                browser.run("document.querySelector('a[href*=sales-report]').click()");
                browser.awaitText("manual");
                assertThat(browser.text()).contains("reports.example:5432 refused", "0 0 3 1 * *", "orders-1");
                browser.checkOnEachScreen("jobs");
                browser.save(Browser.IMAGES.resolve("console-jobs.png"), "#page", MARGIN);

                browser.run("document.querySelector('tr.below summary').click()");
                browser.awaitText("(ConsoleApplicationsIT.java:");
                report.pause();
                report.resume();
                browser.awaitText("Resumed");

                broken.set(false);
                browser.clickInRow("sales-report", "Run now…");
                browser.confirm("Run this job now");
                browser.awaitText("0 failed last time");
                assertThat(outcomes(report)).containsExactly(JobOutcome.DONE, JobOutcome.FAILED, JobOutcome.DONE);

                String longName = "com.example.shop.OrderService.cleanUpExpiredReservations";
                try (ScheduledJob unused = scheduler.schedule(longName, Duration.ofHours(1), run -> {})) {
                    browser.awaitText(longName);
                    browser.checkOnEachScreen("jobs-long-name");
                }

                browser.clickInRow("clean-up", "Resume…");
                browser.confirm("Resume this job");
                assertThat(cleanUp.status().paused()).isFalse();
                browser.clickInRow("export", "Cancel…");
                browser.confirm("Cancel the current run");
                soon().until(() -> outcomes(export).equals(List.of(JobOutcome.FAILED)));
                assertThat(browser.errors()).isEmpty();
            }
        }

        private static List<JobOutcome> outcomes(ScheduledJob job) {
            return job.history().stream().map(JobRun::outcome).toList();
        }

        @Test
        void anOperatorRequeuesAndPurgesAThousandDeadLetters() {
            AtomicBoolean broken = new AtomicBoolean(true);
            Queue<String> shipped = new ConcurrentLinkedQueue<>();
            var options = WorkQueueOptions.DEFAULT.withMaxAttempts(1).withMaxDeadLetters(2 * LETTERS);
            try (WorkQueue<String> orders = WorkQueue.on(client, "/queues/orders", DataCodec.utf8(), options);
                    WorkQueue<String> mail = WorkQueue.on(client, "/queues/mail", DataCodec.utf8())) {
                mail.putAll(List.of("welcome", "receipt"));
                orders.putAll(IntStream.range(0, LETTERS).mapToObj(Pages::order).toList());
                orders.consume(4, item -> {
                    if (item.value().contains("coffee")) {
                        throw new IllegalArgumentException("Unknown item: coffee");
                    } else if (broken.get()) {
                        throw new IOException("The warehouse did not respond within 5 s");
                    }
                    shipped.add(item.value());
                });
                soon().until(() -> orders.status().deadLetters() == LETTERS);
                broken.set(false);

                browser.open("queues?path=/queues/orders", "1 to 20 of 1,000");
                browser.awaitText("4 idle, 0 items claimed");
                assertThat(browser.text()).contains("2 queues with 2 items and 1,000 dead letters", "None");
                browser.checkOnEachScreen("1000-dead-letters");
                browser.click("Older");
                browser.awaitText("21 to 40 of 1,000");
                browser.follow("locks", "No locks are held");
                browser.open("queues?path=/queues/orders", "1 to 20 of 1,000");

                browser.signIn();
                browser.fill(".below input", "\"order\":99");
                browser.awaitText("Requeue these 11…");
                browser.run("scrollTo(0, 0)");
                browser.save(Browser.IMAGES.resolve("console-queues.png"), "#page", MARGIN);
                browser.clickInRow(order(991), "Requeue…");
                browser.confirm("Requeue 1 dead letter");
                soon().until(() -> List.copyOf(shipped).equals(List.of(order(991))));

                // A dead letter that arrives while the operator reads the question must not be purged.
                browser.fill(".below input", "coffee");
                browser.awaitText("Purge these 100…");
                browser.click("Purge these 100…");
                orders.put(order(LETTERS));
                soon().until(() -> orders.status().deadLetters() == LETTERS);
                browser.confirm("Purge 100 dead letters");

                browser.fill(".below input", "");
                browser.awaitText("1 to 20 of 900");
                browser.click("Requeue all…");
                browser.confirm("Requeue 900 dead letters");
                soon().until(() -> shipped.size() == 900 && orders.size() == 0);
                assertThat(shipped).doesNotHaveDuplicates();
                assertThat(orders.deadLetters()).map(DeadLetter::value).containsExactly(order(LETTERS));
                assertThat(browser.errors()).isEmpty();
            }
        }

        private static String order(int number) {
            return "{\"order\":%d,\"item\":\"%s\"}".formatted(number, number % 10 == 0 ? "coffee" : "tea");
        }

        @Test
        void anOperatorTakesAnInstanceOutOfServiceAndBack() {
            ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
            try (ServiceRegistration first =
                            discovery.register(ServiceInstance.of("inventory", "inventory-1", "10.0.0.11", 8080)
                                    .withZone("eu-1")
                                    .withPayload("{\"version\":\"2.4.0\"}"));
                    ServiceRegistration second =
                            discovery.register(ServiceInstance.of("inventory", "inventory-2", "10.0.0.12", 8080)
                                    .withState(InstanceState.STARTING));
                    ServiceRegistration unused =
                            discovery.register(ServiceInstance.of("orders", "orders-1", "10.0.0.21", 8080))) {
                browser.open("services", "2 services with 3 instances");
                assertThat(browser.text())
                        .contains("1 of 2 up", "10.0.0.11:8080", "version 2.4.0", "zone eu-1", "Starting");
                browser.signIn();
                browser.clickInRow("inventory-1", "Take out…");
                browser.awaitText("No other instance is up");
                browser.confirm("Take this instance out of service");
                soon().until(first::isDisabled);
                browser.awaitText("Out of service");
                browser.checkOnEachScreen("services");

                // An instance that is still starting stays out of service once it is ready.
                browser.clickInRow("inventory-2", "Take out…");
                browser.confirm("Take this instance out of service");
                soon().until(second::isDisabled);
                second.setState(InstanceState.UP);
                browser.clickInRow("inventory-1", "Put back…");
                browser.confirm("Put this instance back in service");
                assertThat(discovery.queryForInstances("inventory"))
                        .filteredOn(instance -> instance.state() == InstanceState.UP)
                        .map(ServiceInstance::id)
                        .containsExactly("inventory-1");
                browser.awaitText("1 of 2 up");
            }
        }

        @Test
        void whatTheOperatorMayNotReadIsNotShownAsEmpty() {
            client.create("/vault", "secret".getBytes(UTF_8), CreateOptions.DEFAULT.withAcl(List.of(OPERATOR)));
            for (String page : List.of("jobs", "queues", "services")) {
                browser.open(page + "?root=/vault", "Sign in");
                assertThat(browser.text()).contains("/vault").doesNotContain("No " + page + " were found");
                browser.signIn();
                browser.awaitText("No " + page + " were found below /vault.");
            }
        }

        @Test
        void damagedEntriesAreNamed() {
            client.transaction()
                    .create("/jobs", null)
                    .create("/jobs/broken", null)
                    .commit();
            client.create("/jobs/broken/state", "{".getBytes(UTF_8), CreateOptions.of(CreateMode.EPHEMERAL));
            browser.open("jobs", "cannot parse /jobs/broken.");
            browser.open("services?root=/jobs", "cannot parse /jobs/broken/state.");
            client.delete("/jobs/broken/state");
        }

        @Test
        void anInstanceWithAbsurdValuesSpoilsOnlyItsOwnRow() {
            String instance = "{'name':'stock','id':'%s','registrationTimeUTC':%s,'baton':{'state':'%s'}}";
            createJson("/absurd/stock/good", instance.formatted("good", System.currentTimeMillis(), "UP"));
            createJson("/absurd/stock/latest", instance.formatted("latest", Long.MAX_VALUE, "UP"));
            createJson("/absurd/stock/earliest", instance.formatted("earliest", Long.MIN_VALUE, "UP"));
            createJson("/absurd/stock/wordy", instance.formatted("wordy", "'noon'", "UP"));
            createJson("/absurd/stock/inherited", instance.formatted("inherited", 0, "constructor"));

            browser.open("services?root=/absurd", "Updated at");
            assertThat(browser.text()).contains("1 service with 5 instances");
            assertThat(rowOf("good")).contains("Up", " ago");
            for (String id : List.of("latest", "earliest", "wordy")) {
                assertThat(rowOf(id)).contains("Invalid time", "Take out…");
            }
            assertThat(rowOf("inherited")).contains("constructor");
            browser.checkOnEachScreen("services-absurd");
        }

        @Test
        void anInstanceThatCannotBeParsedIsNamed() {
            String instance = "{'name':'stock','id':'a','registrationTimeUTC':1,'payload':%s}";
            createJson("/unparsed/stock/good", instance.formatted("'fine'"));
            createJson("/unparsed/stock/deep", instance.formatted("[".repeat(10_000) + "]".repeat(10_000)));
            createJson("/unparsed/stock/text", "not JSON");
            // Each element's JSON Pointer repeats the long name, so together they would take 8 GB.
            String wide = "{'" + "x".repeat(40_000) + "':[" + "0,".repeat(200_000) + "0]}";
            createJson("/unparsed/stock/wide", instance.formatted(wide));

            browser.open("services?root=/unparsed", "Updated at");
            assertThat(browser.text())
                    .contains("1 service with 1 instance")
                    .contains("cannot parse /unparsed/stock/deep, /unparsed/stock/text, /unparsed/stock/wide.");
        }

        @Test
        void aJobWithAbsurdTimesSpoilsOnlyItsOwnRow() {
            String state = "{'cursor':0,'next':%d,'history':[{'outcome':'DONE','started':%<d,'ended':%<d}]}";
            createJson("/times/jobs/good/state", state.formatted(System.currentTimeMillis()));
            createJson("/times/jobs/latest/state", state.formatted(Long.MAX_VALUE - 1));
            createJson("/times/jobs/earliest/state", state.formatted(Long.MIN_VALUE));
            createJson("/times/jobs/mistyped/state", "{'cursor':0,'history':[],'schedule':{}}");

            browser.open("jobs?root=/times&path=/times/jobs/latest", "Updated at");
            assertThat(browser.text())
                    .contains("3 jobs", "cannot parse /times/jobs/mistyped.")
                    .doesNotContain("NaN");
            assertThat(rowOf("good")).contains("Succeeded", " ago");
            assertThat(rowOf("latest")).contains("Invalid time");
            assertThat(rowOf("earliest")).contains("Invalid time");
            browser.check("jobs-absurd");
        }

        @Test
        void aQueueOrADeadLetterThatCannotBeReadIsNamed() {
            createJson("/mixed/.-state/waiters", "");
            createJson("/mixed/orders-dead/queue-0000000001~1~1", "");
            client.create(
                    "/mixed/orders-dead/queue-0000000002~2~1", null, CreateOptions.DEFAULT.withAcl(List.of(OPERATOR)));

            browser.open("queues?root=/mixed&path=/mixed/orders", "Updated at");
            assertThat(browser.text())
                    .contains("1 queue with", "cannot parse /mixed/..", "the dead letter is corrupt")
                    .contains("permission to read /mixed/orders-dead/queue-0000000002~2~1.");
            browser.check("queues-unreadable");
        }

        /** Creates a znode with its parents. Single quotes in the data stand for double quotes. */
        private void createJson(String path, String json) {
            client.create(path, json.replace('\'', '"').getBytes(UTF_8), CreateOptions.DEFAULT.withParents());
        }

        /** Returns the text of the table row that starts with a name. */
        private String rowOf(String name) {
            return String.valueOf(browser.run(
                    "return [...document.querySelectorAll('tr')].map(row => row.innerText.trim())"
                            + ".find(text => text.startsWith(arguments[0]))",
                    name));
        }

        @Test
        void aWrongPasswordDoesNotEnableChanges() {
            browser.open("tree", "Modified");
            browser.click("Read-only");
            browser.run("document.querySelector('dialog input[type=checkbox]').click()");
            browser.type("input[name=user]", "super");
            browser.type("input[type=password]", "wrong" + Keys.ENTER);
            browser.awaitText("The password is wrong");
            assertThat(browser.text()).doesNotContain("Changes enabled");
            browser.fill("input[type=password]", "secret" + Keys.ENTER);
            browser.awaitText("Changes enabled");
        }

        @Test
        void anotherSiteCanLinkToAPageButCannotRunACommand() throws IOException, InterruptedException {
            assertThat(statusOf("/", "cross-site")).isEqualTo(200);
            assertThat(statusOf("/commands/znode", "cross-site")).isEqualTo(403);
            assertThat(statusOf("/commands/snapshot?streaming=false", "none")).isEqualTo(404);
        }

        private int statusOf(String path, String site) throws IOException, InterruptedException {
            HttpRequest request = HttpRequest.newBuilder(URI.create(console.url() + path))
                    .header("Sec-Fetch-Site", site)
                    .build();
            return HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }

        @Test
        void anOperatorEditsTheTree() {
            TreeEditing.run(browser, client);
        }
    }
}
