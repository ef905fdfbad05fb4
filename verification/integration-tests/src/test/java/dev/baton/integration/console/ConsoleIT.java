package dev.baton.integration.console;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.integration.harness.Terminal;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.backup.Backup;
import dev.baton.server.backup.ProgressListener;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.testing.harness.SharedServers;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/**
 * Tests each console page against a three-member ensemble, and the command line's console against an Apache ZooKeeper
 * server. The tests share one browser, because starting it takes longer than most of them.
 * Screenshots are saved in {@code target/console}, and {@code docs/images} has copies of some. With
 * {@code -Dbaton.full=true}, the test also asserts on the timings that it logs.
 */
@ExtendWith({Browser.Needed.class, ServerLogs.class})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Isolated("It measures how fast pages appear.")
@Tag("extended")
class ConsoleIT {
    private static final Path IMAGES = Browser.IMAGES;
    private static final int WAITERS = 50;
    private static final int ZNODES = 10_000;
    private static final int MARGIN = 8;
    private static final String LOCK = "/locks/ledger";
    private static final String EVENTS = "Events in the last";
    private static final int VICTIM = 1;
    private static final int LEADER = 3;
    private static final String LOAD_SECONDS = "baton.console.load.seconds";

    /** Grants everything to the user that {@link Browser#signIn} enters, operator:secret. */
    private static final List<Acl> OPERATOR_ONLY =
            List.of(new Acl(Perms.ALL, new AclId("digest", "operator:7jWRZ6rRChO2XKqMVWLii1hb7YQ=")));

    private static final List<Integer> ADMIN_PORTS = new ArrayList<>();

    @TempDir
    private static Path backups;

    @TempDir
    private static Path logs;

    private static EnsembleUnderTest ensemble;
    private static BatonClient client;
    private static Browser browser;

    @BeforeAll
    static void start() throws InterruptedException {
        ensemble = EnsembleUnderTest.of(List.of(BATON, BATON, BATON), settings -> {
            ADMIN_PORTS.add(Ports.free());
            ServerSettings changed = ADMIN_PORTS.size() == LEADER
                    ? settings.withConfig("admin.backupDir", backups.toString())
                    : settings.withConfig(
                            "dataLogDir",
                            logs.resolve("member" + ADMIN_PORTS.size()).toString());
            return changed.withConfig("admin.enableServer", "true")
                    .withConfig("admin.displayName", "orders-production")
                    .withConfig(
                            "admin.serverPort",
                            ADMIN_PORTS.get(ADMIN_PORTS.size() - 1).toString());
        });
        ensemble.start();
        client = BatonClient.connect(ensemble.member(LEADER).connectString());
        client.setAcl("/", List.of(new Acl(Perms.ALL, AclId.ANYONE), OPERATOR_ONLY.get(0)), BatonClient.ANY_VERSION);
        browser = new Browser("http://127.0.0.1:" + ADMIN_PORTS.get(LEADER - 1));
        browser.open("overview", EVENTS);
    }

    @AfterAll
    static void stop() {
        browser.close();
        client.close();
        ensemble.close();
    }

    @Test
    @Order(-3)
    void everyPageSaysThatItIsEmpty() {
        browser.awaitText("Healthy: tolerates one failure");
        assertThat(browser.text()).contains("since this member started").doesNotContain("last day");
        assertThat(browser.run("return document.querySelector('td time').textContent"))
                .asString()
                .matches(".*\\d\\d:\\d\\d:\\d\\d");
        browser.check("empty-overview");
        Map.of(
                        "locks", "No locks are held",
                        "sessions", "in the ensemble",
                        "tree", "Modified\nnever",
                        "slow", "No slow writes",
                        "backups", "There are no backups",
                        "jobs", shell("console"),
                        "members", "3 voters",
                        "settings", "tickTime")
                .forEach((page, text) -> {
                    browser.follow(page, text);
                    assertThat(header()).as(page).contains("orders-production").doesNotContain("Jobs");
                    browser.awaitText("Healthy: tolerates one failure");
                    browser.check("empty-" + page);
                });
    }

    /**
     * Takes the README's screenshot. It runs early, because the charts go back to the start of the members, and only on
     * request, because they gain one value every ten seconds.
     */
    @Test
    @Order(-2)
    @EnabledIfSystemProperty(named = LOAD_SECONDS, matches = "\\d+")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void anEnsembleStaysHealthyWhileClientsComeAndGo() throws InterruptedException {
        client.create("/orders", text(""));
        Map<Integer, Queue<BatonClient>> clientsByMember = new HashMap<>();
        Random random = new Random(1);
        int seconds = Integer.getInteger(LOAD_SECONDS);
        CountDownLatch remaining = new CountDownLatch(seconds);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            Future<?> adjusting = timer.scheduleAtFixedRate(
                    () -> {
                        adjustClients(clientsByMember, seconds - remaining.getCount(), random);
                        remaining.countDown();
                    },
                    0,
                    1,
                    TimeUnit.SECONDS);
            await().atMost(Duration.ofSeconds(2L * seconds))
                    .until(() -> remaining.getCount() == 0 || adjusting.isDone());
            assertThat(adjusting).as("the task that connects the clients").isNotDone();
            adjusting.cancel(false);
            browser.screen(Browser.WIDE, true);
            browser.at(adminOf(2)).open("overview", EVENTS);
            browser.awaitText("Healthy: tolerates one failure");
            browser.check("three-members-dark");
        } finally {
            timer.shutdown();
            assertThat(timer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            browser.screen(Browser.WIDE, false);
            for (Queue<BatonClient> users : clientsByMember.values()) {
                while (!users.isEmpty()) {
                    users.remove().close();
                }
            }
            client.delete("/orders");
            // The next test navigates from another page of the leader's console to its overview.
            browser.open("settings", "tickTime");
        }
    }

    /** Makes each member's number of clients follow its own slow wave. Each client has its own pace. */
    private static void adjustClients(Map<Integer, Queue<BatonClient>> clientsByMember, long second, Random random) {
        for (int member = 1; member <= 3; member++) {
            Queue<BatonClient> users = clientsByMember.computeIfAbsent(member, id -> new ConcurrentLinkedQueue<>());
            double wanted = (7 + 2 * member) * (1 + 0.4 * Math.sin(second / (25.0 + 8 * member) - 1));
            if (users.size() < wanted) {
                BatonClient user = BatonClient.connect(ensemble.member(member).connectString());
                users.add(user);
                load(user, 15 + random.nextInt(60), () -> users.contains(user));
            } else if (users.size() > wanted + 1) {
                users.remove().close();
            }
        }
    }

    @Test
    @Order(-1)
    void everyPageShowsItsDataAlsoOnANarrowScreenAndInTheDark() throws InterruptedException {
        client.create("/config", text("{\"currency\":\"EUR\"}"));
        client.create("/orders", text(""));
        try (BatonClient waiting = BatonClient.connect(ensemble.member(2).connectString());
                LockHandle lock = Mutex.on(client, LOCK).acquire(Duration.ofSeconds(30))) {
            List<CompletableFuture<LockHandle>> waiters = new ArrayList<>();
            for (int i = 0; i < ZNODES; i += ZNODES / WAITERS) {
                waiters.add(Mutex.on(waiting, LOCK).acquireAsync(Duration.ofMinutes(5)));
                CompletableFuture.allOf(IntStream.range(i, i + ZNODES / WAITERS)
                                .mapToObj(order -> client.createAsync("/orders/order-" + order, text("open")))
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
            }
            see("overview", "overview", EVENTS);
            see("50-waiting", "locks?path=" + LOCK, "50 clients are waiting");
            browser.awaitReload();
            browser.save(IMAGES.resolve("console-50-waiting.png"), "#page", 2 * MARGIN);
            assertThat(count(".queue .track i")).as("bars after a reload").isEqualTo(1 + WAITERS);
            assertThat(count(".queue tbody tr")).isEqualTo(1 + WAITERS);
            see("sessions", "sessions", "127.0.0.1");
            see("10000-znodes", "tree?path=/orders", "Show 9,990 more");
            browser.save(IMAGES.resolve("console-10000-znodes.png"), "#page", 2 * MARGIN);
            see("slow", "slow", "Busiest clients");
            see("tree", "tree?path=/config", "\"currency\": \"EUR\"");
            see("backups", "backups", "latest snapshot");
            see("members", "members", "3 voters, 0 observers.");
            see("settings", "settings", "tickTime");
            assertThat(lock.isHeld()).isTrue();
            assertThat(waiters).noneMatch(CompletableFuture::isDone);
        }
    }

    /** Checks a page on a wide screen, in dark mode, and on a narrow screen. */
    private static void see(String name, String page, String text) {
        browser.follow(page, text);
        browser.checkOnEachScreen(name);
    }

    private static String header() {
        return String.valueOf(browser.run("return document.querySelector('header').innerText"));
    }

    private static long count(String selector) {
        return (Long) browser.run("return document.querySelectorAll(arguments[0]).length", selector);
    }

    /** Caching is disabled, so the browser fetches all files of the page. */
    @Test
    @Order(1)
    void theFirstViewIsSmall() {
        browser.open("overview", EVENTS);
        Long bytes = (Long) browser.run("const shown = performance.getEntriesByName('view')[0].startTime;"
                + "const loaded = performance.getEntries().filter(one => one.startTime < shown);"
                + "return loaded.reduce((sum, one) => sum + (one.transferSize ?? 0), 0)");
        assertThat(bytes).isBetween(20_000L, 150_000L);
    }

    @Test
    @Order(0)
    void theKeyboardWalksThroughATreeWithManyChildren() {
        browser.open("tree?path=/orders/order-5000", "get -s /orders/order-5000");
        assertThat(treeText())
                .as("the siblings of the znode and of its parent")
                .containsSubsequence(
                        "config",
                        "orders",
                        "Show 4,995 earlier",
                        "order-4999",
                        "order-5001",
                        "Show 4,995 more",
                        "zookeeper");
        browser.run("document.querySelector('[role=tree]').focus()");
        browser.press(Keys.ARROW_DOWN);
        awaitActiveRow("order-5001, level 3, 5002 of 10000");

        browser.press(Keys.END, Keys.ARROW_UP, Keys.ENTER);
        awaitActiveRow("order-5005, level 3, 5006 of 10000");
        browser.press(Keys.END, Keys.ARROW_UP);
        awaitActiveRow("order-9999, level 3, 10000 of 10000");
        browser.awaitText("order-9990");
        assertThat(count("[role=treeitem]")).as("rendered rows").isLessThan(100);
        browser.press(Keys.ENTER);
        browser.awaitText("get -s /orders/order-9999");

        browser.press("z");
        awaitActiveRow("zookeeper");
        browser.press(Keys.ARROW_RIGHT, Keys.END);
        browser.awaitText("quota");
        browser.press(Keys.HOME, Keys.PAGE_DOWN, Keys.ARROW_LEFT);
        awaitActiveRow("orders, level 2");
        browser.press(Keys.ARROW_LEFT);
        browser.awaitReload();
        assertThat(treeText()).contains("config", "quota").doesNotContain("order-");
        assertThat(browser.errors()).isEmpty();
    }

    private static String treeText() {
        return String.valueOf(browser.run("return document.querySelector('[role=tree]').innerText"));
    }

    /**
     * Waits until the description of the active row, as a screen reader would announce it, starts with the given text.
     */
    private static void awaitActiveRow(String start) {
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(
                                browser.run(
                                        "const row = document.getElementById(document.activeElement.getAttribute('aria-activedescendant'));"
                                                + "return `${row.querySelector('.label').textContent}, level ${row.ariaLevel}, ${row.ariaPosInSet} of ${row.ariaSetSize}`"))
                        .asString()
                        .startsWith(start));
    }

    @Test
    @Order(1)
    void aSearchSaysWhenItIsIncompleteOrNotPermitted() {
        browser.open("tree", "zookeeper");
        browser.press("/", "ORDER-9997", Keys.ENTER);
        browser.awaitText("1 match in all ");
        assertThat(browser.text()).doesNotContain("incomplete");
        browser.press(Keys.ARROW_DOWN, Keys.ENTER);
        browser.awaitText("get -s /orders/order-9997");

        // Create more parents than one step of the search lists, and a subtree that only the signed-in operator can
        // read.
        Transaction wide = client.transaction().create("/wide", null);
        for (int i = 0; i < 210; i++) {
            wide = wide.create("/wide/" + i, null).create("/wide/" + i + "/leaf" + i, null);
        }
        wide.create("/vault", null).create("/vault/leaf209", null).commit();
        client.setAcl("/vault", OPERATOR_ONLY, BatonClient.ANY_VERSION);
        browser.press("/", "leaf209", Keys.ENTER);
        browser.awaitText("The search is incomplete.");
        assertThat(browser.text()).contains("You do not have permission to list /vault.", "left to search.");
        browser.follow("locks", "");
        see("search", "tree?path=/vault", "No permission to list the children");

        browser.click("Continue searching");
        browser.awaitText("permission to list /vault.\n/wide/209/leaf209");
        browser.signIn();
        browser.click("Search");
        browser.awaitText("left to search.");
        browser.click("Continue searching");
        browser.awaitText("2 matches in all ");
        browser.awaitText("get -s /vault");
        assertThat(browser.errors()).isEmpty();
    }

    @ParameterizedTest
    @Order(1)
    @CsvSource(
            delimiter = '|',
            value = {
                "zk-0.zk.shop.svc.cluster.local zk-1.zk.shop.svc.cluster.local | zk.shop",
                "zk1.example zk2.example | zk1.example, zk2.example"
            })
    void anEnsembleWithoutANameIsNamedAfterItsHosts(String hosts, String name) {
        assertThat(browser.run(
                        "return (await import('/console/ensemble.js')).nameOfHosts(arguments[0].split(' '))", hosts))
                .isEqualTo(name);
    }

    /**
     * Simulates a hung server by making the page's requests never complete, and shortens the console's ten-second
     * timeout.
     */
    @Test
    @Order(1)
    void theHeaderDoesNotKeepAVerdictWhileTheServerHangs() {
        browser.open("settings", "tolerates one failure");
        browser.run(
                "window.fetch = () => new Promise(() => {}); const schedule = setTimeout;"
                        + "window.setTimeout = (task, millis, ...rest) => schedule(task, millis === 10000 ? 0 : millis, ...rest)");
        browser.awaitText("Waiting for the server.");
        assertThat(header()).contains("Health unknown").doesNotContain("tolerates");
    }

    /**
     * Switching pages must not keep resetting the console's ten-second timeout for a hung server. The test shortens
     * that timeout to one second.
     */
    @Test
    @Order(1)
    void switchingPagesDoesNotKeepAVerdictWhileTheServerHangs() {
        browser.open("overview", "tolerates one failure");
        browser.run("window.fetch = () => new Promise(() => {}); const schedule = setTimeout;"
                + "window.setTimeout = (task, millis, ...rest) => schedule(task, millis === 10000 ? 1000 : millis, ...rest);"
                + "setInterval(() => dispatchEvent(new Event('hashchange')), 50)");
        browser.awaitText("Waiting for the server.");
        assertThat(browser.text()).contains("Health unknown").doesNotContain("Healthy");
    }

    @Test
    @Order(1)
    void aTabThatReturnsFromTheBackgroundDoesNotShowItsOldVerdict() {
        browser.open("overview", "tolerates one failure");
        assertThat(browser.run("window.fetch = () => new Promise(() => {});"
                        + "const anHourLater = Date.now() + 3600000; Date.now = () => anHourLater;"
                        + "document.dispatchEvent(new Event('visibilitychange'));"
                        // This is what the first frame shows.
                        + "await new Promise(requestAnimationFrame); return document.body.innerText"))
                .asString()
                .contains("Health unknown")
                .doesNotContain("Healthy");
    }

    @Test
    @Order(1)
    void anErrorResponseFromAProxyIsNotASuccess() {
        browser.open("settings", "tolerates one failure");
        browser.signIn();
        browser.click("Change…");
        browser.run("window.fetch = async () => Response.json({message: 'no healthy upstream'}, {status: 503})");
        browser.click("Change the log level");
        await().atMost(Duration.ofSeconds(60)).until(() -> count("dialog [role=status]:empty") == 0);
        assertThat(browser.text()).contains("may or may not have been made").doesNotContain("Done.");
        browser.awaitText("Health unknown: the server is not responding.");
    }

    /**
     * A page that fails on a malformed response must report the error and keep refreshing. The first test case fails
     * during loading, and the second during rendering.
     */
    @ParameterizedTest
    @Order(1)
    @CsvSource(
            delimiter = '|',
            value = {"{\"locks\": 1}", "{\"locks\": [], \"participants_left\": {\"toString\": 0}}"})
    void aPageThatCannotBeShownSaysSoAndKeepsRefreshing(String response) {
        browser.open("locks", "Locks and leaders");
        browser.run(
                "window.original = fetch;"
                        + "window.fetch = async (url, options) => url.endsWith('/locks') ? new Response(arguments[0]) : original(url, options)",
                response);
        browser.awaitText("Internal error in the console");
        assertThat(header()).contains("orders-production");
        browser.run("window.fetch = original");
        browser.awaitText("Locks and leaders");
        assertThat(count("main")).as("nothing is left of the page that failed").isOne();
        assertThat(browser.errors()).allMatch(message -> message.contains("TypeError"));
    }

    /** The first write lacks a field that a cell's function reads, and the second has a stage that is not a number. */
    @Test
    @Order(1)
    void aValueThatCannotBeShownSpoilsOnlyItsOwnCell() {
        String writes = """
                {"writes": [
                  {"time": 1, "operation": "CREATE", "path": "/first"},
                  {"time": 2, "operation": "CREATE", "path": "/second", "members_behind": [], "log_millis": {"toString": 0}},
                  {"time": 3, "operation": "CREATE", "path": "/third", "members_behind": [7]}]}""";
        browser.open("slow", "Busiest clients");
        browser.run(
                "window.writes = arguments[0]; const original = fetch;"
                        + "window.fetch = async (url, options) => url.endsWith('/slow') ? new Response(window.writes) : original(url, options)",
                writes);
        browser.awaitText("member 7");
        browser.awaitText("Cannot show this value");
        assertThat(browser.text()).contains("/first", "/second", "/third");
        assertThat(count("td .error")).isEqualTo(2);

        browser.run("window.writes = arguments[0]", writes.replace("{\"toString\": 0}", "42"));
        browser.awaitText("disk 42 ms");
        assertThat(count("td .error")).isOne();
        assertThat(browser.errors()).isNotEmpty().allMatch(message -> message.contains("TypeError"));
    }

    /** Copying must also work without the Clipboard API, which browsers offer only over HTTPS and on localhost. */
    @Test
    @Order(1)
    void aCommandCanBeCopiedOverPlainHttp() {
        browser.open("tree", "get -s /");
        browser.run("Object.defineProperty(navigator, 'clipboard', {value: undefined});"
                + "addEventListener('copy', () => { window.copied = String(getSelection()); })");
        browser.click("Copy");
        assertThat(browser.errors()).isEmpty();
        assertThat(browser.run("return window.copied")).isEqualTo(shell("get -s /"));
    }

    @Test
    @Order(1)
    void aPasswordCanContainAnyCharacter() throws InterruptedException {
        client.create("/euro", text("only for the owner"));
        AclId owner = new AclId("digest", "operator:bFbZ+jbB+3dRNKWVijEVVi93Wu4=");
        client.setAcl("/euro", List.of(new Acl(Perms.ALL, owner)), BatonClient.ANY_VERSION);
        browser.open("tree?path=/euro", "permission");
        browser.click("Read-only");
        browser.type("input[type=password]", "pässword€" + Keys.ENTER);
        browser.awaitText("The password is wrong, or");
        browser.click("Continue unverified");
        browser.awaitText("only for the owner");
        client.delete("/euro");
    }

    @Test
    @Order(1)
    void theNamesInADeepTreeStayVisible() throws InterruptedException {
        String path = "";
        for (int level = 0; level < 30; level++) {
            path += "/deep";
            client.create(path, null);
        }
        browser.open("tree?path=" + path, "Modified");
        assertThat((Long) browser.run("return document.querySelector('[aria-selected=true] .label').clientWidth"))
                .isGreaterThan(80);
    }

    @Test
    @Order(1)
    void aTypedPathOpensExactlyThatZnode() throws InterruptedException {
        client.transaction()
                .create("/typed", text("plain"))
                .create("/typed ", text("with a space"))
                .create("/typed?", text("with a question mark"))
                .commit();
        browser.open("tree?path=/typed?", "Modified");
        assertThat(browser.text()).contains("with a question mark");
        browser.press("/", "/typed ", Keys.ENTER);
        browser.awaitText("with a space");
    }

    @Test
    @Order(1)
    void aPathThatIsTooLongForHttpBreaksNeitherTheTreeNorTheSearch() throws InterruptedException {
        String tooLong = "/long/" + "a".repeat(5_000);
        Transaction tree = client.transaction().create("/long", null).create(tooLong, null);
        tree = tree.create(tooLong + "/child", null).create("/long/b", null);
        // Nest the target deeply, since the search needs one more step for each level.
        tree.create("/long/b/c", null).create("/long/b/c/needle", null).commit();
        browser.open("tree?path=" + tooLong, "too long");
        assertThat(count("[role=tree]")).isOne();
        assertThat(browser.run("const search = new (await import('/console/znodes.js')).Search('needle', '/long');"
                        + "const api = new (await import('/console/api.js')).Api(() => null); let last;"
                        + "await search.run(api, next => { last = next; }, new AbortController().signal);"
                        + "return [last.complete, ...last.matches].join()"))
                .isEqualTo("false,/long/b/c/needle");
    }

    @Test
    @Order(1)
    void formattedJsonKeepsEveryValueAsItIsStored() throws InterruptedException {
        client.create("/json", text("{\"id\":9007199254740993, \"2\":[1.10,{ }],\"id\":\"a\\\",{ \\\\\"}"));
        browser.open("tree?path=/json", "Modified");
        assertThat(browser.run("return document.querySelector('pre').textContent"))
                .isEqualTo("""
                {
                  "id": 9007199254740993,
                  "2": [
                    1.10,
                    {}
                  ],
                  "id": "a\\",{ \\\\"
                }""");
    }

    @Test
    @Order(1)
    void theHistoryDoesNotCallDataUnchangedThatDiffersBeyondTheHexDump() throws InterruptedException {
        byte[] data = new byte[5_000];
        client.create("/binary", data);
        data[data.length - 1] = 1;
        client.setData("/binary", data);
        browser.open("tree?path=/binary&history", "Data changed");
        assertThat(browser.text()).doesNotContain("Data unchanged.");
    }

    @Test
    @Order(1)
    void theKeyboardSelectsATimeInTheCharts() {
        browser.open("overview", EVENTS);
        browser.run("document.querySelector('.plot').focus()");
        browser.press(Keys.ARROW_LEFT);
        browser.awaitText("values at ");
        assertThat(browser.errors()).isEmpty();
    }

    @ParameterizedTest
    @Order(1)
    @CsvSource({
        "a__lock__0000000001 b__lock__0000000002, lock",
        "a__lock__0000000001 b__rlock__0000000002, read-write lock",
        "a-__WRIT__0000000001, read-write lock",
        "_c_1-lock--2147483648, lock",
        "_c_1-latch-0000000001, election",
        "3fa9-0-0000000001 queue-0000000002,",
        "_c_1-door-lock-a0000000001,",
        "lock-420000000001,"
    })
    void theNamesOfTheZnodesShowTheKindOfALock(String names, String kind) {
        assertThat(browser.run(
                        "return (await import('/console/participants.js')).kindOf(arguments[0].split(' '))", names))
                .isEqualTo(kind);
    }

    @Test
    @Order(1)
    void withoutAVerdictOfTheServerTheHealthIsUnknown() {
        assertThat(browser.run("const [first] = (await import('/console/verdict.js')).findings({health: null});"
                        + "return `${first.severity}: ${first.sentence}`"))
                .isEqualTo("warning: The health of the ensemble is unknown.");
    }

    @Test
    @Order(2)
    void aHolderThatMayHaveWaitedIsNotShownAsHoldingSinceItQueued() throws InterruptedException {
        String path = "/locks/busy";
        try (BatonClient other = BatonClient.connect(ensemble.member(LEADER).connectString())) {
            LockHandle first = Mutex.on(client, path).acquire(Duration.ofSeconds(30));
            CompletableFuture<LockHandle> second = Mutex.on(other, path).acquireAsync(Duration.ofMinutes(5));
            browser.open("locks?path=" + path, "1 client is waiting");
            assertThat(browser.text()).contains("Held for ");
            Terminal terminal =
                    new Terminal(Map.of("CONNECT", ensemble.member(LEADER).connectString()));
            assertThat(terminal.run("locks", path)).doesNotContain("unknown");

            first.close();
            try (LockHandle next = second.orTimeout(60, TimeUnit.SECONDS).join()) {
                browser.awaitText("Queued since");
                assertThat(terminal.run("locks", path)).containsPattern("unknown +\\d+ \\w+ ago");
                assertThat(next.isHeld()).isTrue();
            }
        }
    }

    @Test
    @Order(2)
    void aSequentialZnodeOfAnotherProgramNeitherHoldsALockNorWaitsForIt() throws InterruptedException {
        String path = "/locks/shared";
        CreateOptions sequential =
                CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL).withParents();
        try (BatonClient other = BatonClient.connect(ensemble.member(LEADER).connectString())) {
            other.create(path + "/backup-", text("earlier backup"), sequential);
            try (LockHandle held = Mutex.on(client, path).acquire(Duration.ofSeconds(30))) {
                other.create(path + "/backup-", text("later backup"), sequential);

                browser.open("locks?path=" + path, "Show in the tree");
                assertThat(browser.run("return document.querySelector('.track.holder').innerText"))
                        .asString()
                        .contains(LockOwner.currentProcess());
                assertThat(browser.text()).contains("No clients are waiting.");
                assertThat(held.isHeld()).isTrue();
            }
        }
    }

    @Test
    @Order(2)
    void theFilterOfTheLocksIgnoresCase() throws InterruptedException {
        try (LockHandle held = Mutex.on(client, "/locks/Invoices").acquire(Duration.ofSeconds(30))) {
            browser.open("locks", "/locks/Invoices");
            browser.fill("input[type=search]", "invoices");
            browser.awaitReload();
            assertThat(browser.text()).contains("/locks/Invoices");
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    @Order(2)
    void theFirstWaiterOfASemaphoreIsNotAHolder() throws InterruptedException {
        String path = "/locks/permits";
        try (BatonClient other = BatonClient.connect(ensemble.member(LEADER).connectString());
                LockHandle held = DistributedSemaphore.on(client, path, 1).acquire(Duration.ofSeconds(30))) {
            CompletableFuture<LockHandle> waiting =
                    DistributedSemaphore.on(other, path, 1).acquireAsync(Duration.ofMinutes(5));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> other.getChildren(path + "/leases").names().size() == 2);

            browser.open("locks?path=" + path + "/leases", "1 client is waiting");
            assertThat(browser.text())
                    .contains(shell("delete " + path + "/leases/"))
                    .doesNotContain(path + "/locks");
            assertThat(browser.run("return document.querySelectorAll('.track.holder').length"))
                    .isEqualTo(1L);
            assertThat(held.isHeld()).isTrue();
            assertThat(waiting).isNotDone();
        }
    }

    @ParameterizedTest
    @Order(1)
    @CsvSource({
        "'a b c', 'a x c', ' a -b +x  c'",
        "'', 'a', +a",
        "'a b', 'a b', 2 unchanged lines",
        "'1 2 3 4 5 6 7', '1 2 3 4 5 6 8', '4 unchanged lines  5  6 -7 +8'",
        "'a b c d', 'b c d e', '-a  b  c  d +e'"
    })
    void aChangeShowsTheLinesThatDiffer(String before, String after, String expected) {
        assertThat(browser.run(
                        "const {difference} = await import('/console/diff.js');"
                                + "const signs = {same: ' ', removed: '-', added: '+', gap: ''};"
                                + "const lines = text => text.replaceAll(' ', '\\n');"
                                + "return difference(lines(arguments[0]), lines(arguments[1]))"
                                + ".map(({kind, text}) => signs[kind] + text).join(' ')",
                        before,
                        after))
                .isEqualTo(expected);
    }

    @Test
    @Order(2)
    void anOperatorSignsInAndEndsASession() throws InterruptedException {
        try (BatonClient victim = BatonClient.connect(ensemble.member(LEADER).connectString())) {
            assertThat(victim.exists("/")).isPresent();
            long session = victim.sessionId();
            browser.open("sessions?host=127.0.0.1", "0x" + Long.toHexString(session));
            browser.signIn();
            browser.clickInRow("0x" + Long.toHexString(session), "Expire…");
            browser.click("Expire this session");
            browser.awaitText("Done.");
            browser.click("Close");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    @Order(2)
    void anOperatorSeesTheHistoryOfAZnodeAndRestoresAVersion() throws InterruptedException {
        String limits = "{\"currency\":\"EUR\",\"limit\":%d,\"retries\":3}";
        client.create("/limits", text(limits.formatted(500)));
        client.setData("/limits", text(limits.formatted(5000)));
        client.setData("/limits", text(limits.formatted(50)));
        browser.open("tree?path=/limits&history", "Data changed");
        assertThat(browser.text())
                .contains("−   \"limit\": 5000,", "+   \"limit\": 50,", "Created", "session 0x", "127.0.0.1");
        assertThat(browser.errors()).isEmpty();
        browser.save(IMAGES.resolve("console-history.png"), ".history", MARGIN);

        runShownCommand("undo");
        assertThat(client.getData("/limits").data()).isEqualTo(text(limits.formatted(5000)));
        client.delete("/limits");
        browser.awaitText("This znode does not exist.");
        browser.awaitText("Deleted");
        runShownCommand("undo");
        assertThat(client.getData("/limits").data()).isEqualTo(text(limits.formatted(5000)));
    }

    /** Returns a command line as the leader's console shows it. */
    private static String shell(String command) {
        return "baton --connect " + ensemble.member(LEADER).connectString() + " " + command;
    }

    /** Runs the first command of this name on the page, without any settings of its own. */
    private static void runShownCommand(String name) {
        browser.run("document.querySelectorAll('details').forEach(one => { one.open = true; })");
        browser.checkOnEachScreen("command-" + name);
        String line = browser.text()
                .lines()
                .filter(one -> one.startsWith(shell(name + " ")))
                .findFirst()
                .orElseThrow();
        String confirmed = name.equals("undo") ? line + " --yes" : line;
        Terminal terminal = new Terminal(Map.of());
        String output = terminal.run(confirmed.substring("baton ".length()).split(" ", -1));
        assertThat(terminal.exitCode()).as(output).isZero();
    }

    @Test
    @Order(2)
    void aServerShowsTheCommandForAChangeInsteadOfAButton() throws InterruptedException {
        client.create("/shown", text("1"));
        browser.open("tree?path=/shown", "Change this znode");
        assertThat(browser.text()).doesNotContain("Edit…");
        runShownCommand("set");
        assertThat(client.getData("/shown").data()).isEqualTo(text("DATA"));

        LockHandle held = Mutex.on(client, "/locks/shown").acquire(Duration.ofSeconds(30));
        browser.open("locks?path=/locks/shown", "To remove a holder");
        assertThat(browser.text()).doesNotContain("Release…");
        runShownCommand("delete");
        assertThat(held.lost().orTimeout(30, TimeUnit.SECONDS).join()).isEqualTo(LostReason.NODE_DELETED);
    }

    /** Operators copy commands from the console while clients choose the znode names, so the names must be quoted. */
    @Test
    @Order(2)
    void aNameOfAZnodeIsOneWordOfTheCommandsToCopy() throws InterruptedException {
        client.create("/it's $(reboot); a\\", text("1"));
        browser.open("tree?path=%2Fit%27s%20%24(reboot)%3B%20a%5C&history", "Created");
        String quoted = "'/it'\\''s $(reboot); a'\\\\''";
        assertThat(browser.text()).contains("get -s " + quoted, "baton log blame " + quoted + " --from /");
        assertThat(browser.errors()).isEmpty();
    }

    /** With {@code baton console}, the answers come from whatever listens on the admin port. */
    @Test
    @Order(2)
    void aForgedAnswerIsOneWordOfTheCommandsToCopy() throws InterruptedException {
        client.create("/forged", text("1"));
        browser.open("tree?path=/forged&history", "Created");
        browser.run("""
                const original = fetch;
                window.fetch = async (url, options) => url.includes('/history')
                    ? new Response((await (await original(url, options)).text()).replace(/("zxid" *: *")/g, '$1$$(reboot)'))
                    : original(url, options)""");

        client.setData("/forged", text("2"));

        browser.awaitText("Restore this version");
        assertThat(String.valueOf(browser.run("return document.body.textContent")))
                .contains(" undo /forged --at '$(reboot)");
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    @Order(2)
    void anOperatorTakesALockFromItsHolder() throws InterruptedException {
        String path = "/locks/stock";
        Terminal terminal =
                new Terminal(Map.of("CONNECT", ensemble.member(LEADER).connectString(), "ADMIN", adminOf(LEADER)));
        try (LocalConsole console = new LocalConsole(terminal, "orders");
                BatonClient other = BatonClient.connect(ensemble.member(VICTIM).connectString())) {
            LockHandle held = Mutex.on(client, path).acquire(Duration.ofSeconds(30));
            CompletableFuture<LockHandle> next = Mutex.on(other, path).acquireAsync(Duration.ofSeconds(30));
            browser.at(console.url()).open("locks", path);
            browser.signIn();
            browser.clickInRow(path, "Release…");
            browser.awaitText("The holder loses the lock");
            assertThat(browser.text()).contains(LockOwner.currentProcess(), "Holder", "Next");
            browser.save(IMAGES.resolve("console-release.png"), "dialog", 0);
            browser.click("Release " + path);
            browser.awaitText("Done.");
            assertThat(next.orTimeout(30, TimeUnit.SECONDS).join().isHeld()).isTrue();
            assertThat(held.lost().orTimeout(30, TimeUnit.SECONDS).join()).isEqualTo(LostReason.NODE_DELETED);
            assertThat(browser.errors()).isEmpty();
            leaveLocalConsole();
        }
    }

    @Test
    @Order(2)
    void theBackupsOfTheMemberAreInAList() throws IOException {
        browser.open("backups", "There are no backups in " + backups);
        Path data = ensemble.member(LEADER).dataDir();
        Instant now = Instant.now();
        for (int hours = 3; hours > 0; hours--) {
            Backup.save(data, data, backups, now.minus(Duration.ofHours(hours)), ProgressListener.NONE);
        }
        browser.awaitText("3 backups, the latest from 1 h ago.");
        Terminal terminal = new Terminal(Map.of());
        Path first = Backup.list(backups).get(0).file();
        terminal.run("backup", "verify", first.toString());
        assertThat(terminal.exitCode()).isZero();
        assertThat(terminal.run("backup", "list", backups.toString())).contains("VERIFIED", "yes", "no");
        browser.awaitText(" s ago\nThis member's latest snapshot");
        assertThat(browser.text()).contains(first.getFileName().toString(), "not yet");
        browser.run("const slider = document.querySelector('input[type=range]');"
                + "slider.value = slider.min; slider.dispatchEvent(new Event('input'))");
        browser.awaitText("baton restore " + Backup.list(backups).get(1).file() + " --at ");
        assertThat(browser.errors()).isEmpty();
        browser.save(IMAGES.resolve("console-backups.png"), "table", MARGIN);
        browser.at("http://127.0.0.1:" + ADMIN_PORTS.get(VICTIM - 1))
                .open("backups", "No backup directory is configured");
        assertThat(browser.text())
                .contains("admin.backupDir=", "baton backup save --data-dir ")
                .contains(" --data-log-dir " + logs.resolve("member" + VICTIM) + " --every 1h");
    }

    @Test
    @Order(3)
    void aPageOfAnotherSiteCannotChangeAnything() throws IOException, InterruptedException {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        other.start();
        try {
            browser.at("http://127.0.0.1:" + other.getAddress().getPort()).open("", "");
            String command = "http://127.0.0.1:" + ADMIN_PORTS.get(LEADER - 1) + "/commands/expire_session?id="
                    + client.sessionId();
            Object result = browser.run(
                    "const send = (options) => fetch(arguments[0], {method: 'POST', ...options}).then(() => 'sent', () => 'refused');"
                            + "return [await send({headers: {Authorization: 'digest a:b'}}), await send({mode: 'no-cors'})].join()",
                    command);
            assertThat(result).asString().startsWith("refused");
            assertThat(browser.errors()).first().asString().contains("blocked by CORS policy");
            assertThat(client.exists("/config")).isPresent();
        } finally {
            other.stop(0);
        }
    }

    @Test
    @Order(3)
    void withApacheEachPageAndActionWorksOrIsHidden() throws InterruptedException {
        String path = "/apache/stock";
        ServerUnderTest server = SharedServers.of(ServerProduct.APACHE);
        try (BatonClient user = BatonClient.connect(server.connectString());
                LockHandle lock = Mutex.on(user, path).acquire(Duration.ofSeconds(30))) {
            user.create("/apache/vault", text("secret data"), CreateOptions.DEFAULT.withAcl(OPERATOR_ONLY));
            // Apache's admin HTTP API needs Jetty, which these tests lack, so the console uses four-letter words.
            Terminal terminal = new Terminal(
                    Map.of("CONNECT", server.connectString(), "ADMIN", "http://127.0.0.1:1", "TIMEOUT", "60"));
            try (LocalConsole console = new LocalConsole(terminal, "legacy")) {
                Browser local = browser.at(console.url());
                local.open("slow", "Apache ZooKeeper does not record slow writes.");
                assertThat(header()).contains("legacy", "Sessions").doesNotContain("Slow", "Members");
                Map<String, String> pages = new LinkedHashMap<>();
                pages.put("overview", "there are no charts");
                pages.put("sessions?host=127.0.0.1", "0x" + Long.toHexString(user.sessionId()));
                pages.put("tree?path=" + path + "&history", "ephemeral");
                pages.put("backups", "baton backup save --data-dir " + server.dataDir());
                pages.put("settings", "tickTime");
                pages.put("members", "This is a standalone server");
                pages.forEach((page, text) -> {
                    local.follow(page, text);
                    assertThat(count(".notice.error")).as(local::text).isZero();
                    assertThat(local.text())
                            .doesNotContain("Expire…", "Show history", "History", "Log level", "Events");
                    browser.check("apache-" + page.replaceFirst("[?].*", ""));
                });

                local.follow("tree?path=/apache/vault", "Sign in");
                local.follow("locks", path);
                browser.click("Read-only");
                browser.run("document.querySelector('dialog input[type=checkbox]').click()");
                browser.type("input[type=password]", "secret" + Keys.ENTER);
                browser.awaitText("Continue unverified");
                browser.click("Continue unverified");
                browser.awaitSignIn("Unverified user");
                browser.clickInRow(path, "Release…");
                local.click("Release " + path);
                local.awaitText("Done.");
                assertThat(lock.lost().orTimeout(60, TimeUnit.SECONDS).join()).isEqualTo(LostReason.NODE_DELETED);
                local.click("Close");
                local.follow("tree?path=/apache/vault", "secret data");
                assertThat(local.errors()).isEmpty();
                leaveLocalConsole();
            }
        }
    }

    /** A page that keeps polling a stopped console would log errors during the next test. */
    private static void leaveLocalConsole() {
        browser.open("settings", "tickTime");
    }

    /** The members share a host and their list has no client ports, so the console cannot tell which is which. */
    @Test
    @Order(3)
    void withAnApacheEnsembleUnknownMembersAreNotShownAsNone() throws InterruptedException {
        try (EnsembleUnderTest apache = EnsembleUnderTest.of(APACHE, APACHE, APACHE)) {
            Terminal terminal = new Terminal(Map.of("CONNECT", apache.connectString(), "ADMIN", "http://127.0.0.1:1"));
            try (LocalConsole console = new LocalConsole(terminal, "legacy")) {
                Browser local = browser.at(console.url());
                local.open("members", "Updated at");
                String beforeStart = local.text();
                apache.start();
                local.follow("tree", "Modified");
                local.follow("members", "tolerates one failure");
                String running = local.text();
                local.follow("tree", "Modified");
                apache.kill(1);
                apache.kill(2);
                // The console must report the outage promptly. Znode requests that block waiting for a connection would
                // delay its health verdict.
                local.awaitText("Not connected to any server");
                local.awaitText("No quorum");
                assertThat(beforeStart).contains("The members are unknown");
                assertThat(running).contains("3 voters");
                leaveLocalConsole();
            }
        }
    }

    private static String adminOf(int member) {
        return "http://127.0.0.1:" + ADMIN_PORTS.get(member - 1);
    }

    /**
     * Uses a follower's console, since a follower learns the other members' metrics and failures only from the leader.
     */
    @Test
    @Order(4)
    void aMemberThatDiesUnderLoadIsInTheTopologyTheEventsAndTheCharts() throws InterruptedException {
        Browser follower = browser.at(adminOf(ensemble.leader().orElseThrow() == 2 ? 3 : 2));
        AtomicBoolean loaded = new AtomicBoolean(true);
        try (BatonClient second = BatonClient.connect(ensemble.member(2).connectString())) {
            load(second, 20, loaded::get);
            load(client, 20, loaded::get);
            follower.open("overview", EVENTS);
            await("a value of the victim")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> count("#connections-1:not([value=''])") == 1);
            await("the heap and the free disk of every member")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Pattern.compile("B of [\\d.]+ .B\\s*[\\d.]+ .B")
                                    .matcher(follower.text())
                                    .results()
                                    .count()
                            == 3);
            follower.awaitText("Memory for znodes: ");
            browser.screen(Browser.WIDE, true);
            browser.check("follower-dark");
            browser.screen(Browser.WIDE, false);
            ensemble.kill(VICTIM);
            follower.awaitText("Member 1 is missing. The ensemble tolerates no further failure.");
            follower.awaitText("ost member 1");
            // The headline and the topology come from separate requests, so the topology can be one refresh behind.
            await("the topology")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> count(".topology .missing[data-member='1']") == 1);
            await("the next value")
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(ConsoleIT::chartsEndWithTheMetrics);
            browser.check("dead-member");
        } finally {
            loaded.set(false);
        }
        for (String page : List.of("locks", "sessions", "tree", "slow", "backups", "members", "settings")) {
            follower.follow(page, "Member 1 is missing. The ensemble tolerates no further failure.");
            browser.check("dead-member-" + page);
        }
    }

    /** Writes, reads and pauses for as long as a condition holds. Requests may fail while a member dies. */
    private static void load(BatonClient user, int pauseMillis, BooleanSupplier on) {
        if (on.getAsBoolean()) {
            var unused = user.setDataAsync("/orders", text("load"))
                    .thenCompose(written -> user.getDataAsync("/orders"))
                    .whenCompleteAsync(
                            (read, failure) -> load(user, pauseMillis, on),
                            CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS));
        }
    }

    /** Compares the last point of each chart line, and the table below it, with that member's metrics. */
    private static void chartsEndWithTheMetrics() throws IOException {
        record Figure(String name, int curve, int place, int count, String metric, double unit) {}
        List<Figure> figures = List.of(
                new Figure("requests_per_second", 0, 0, 1, "baton_recent_requests_per_second", 1),
                new Figure("write_p99_millis", 1, 0, 2, "baton_recent_p99_seconds{of=\"write\"}", 1000),
                new Figure("read_p99_millis", 1, 1, 2, "baton_recent_p99_seconds{of=\"read\"}", 1000),
                new Figure("sync_p99_millis", 2, 0, 1, "baton_recent_p99_seconds{of=\"sync\"}", 1000),
                new Figure("connections", 3, 0, 1, "num_alive_connections", 1));
        for (int member = 1; member <= 3; member++) {
            String metrics = member == VICTIM ? "" : metricsOf(member);
            for (Figure figure : figures) {
                List<?> shown = (List<?>) browser.run(
                        "return [document.querySelectorAll('.plot')[arguments[0]].plot.data[arguments[1]].at(-1) ?? '',"
                                + "document.getElementById(arguments[2]).value].map(String)",
                        figure.curve(),
                        1 + (member - 1) * figure.count() + figure.place(),
                        figure.name() + "-" + member);
                assertThat(shown.get(1)).as("table and line of " + figure).isEqualTo(shown.get(0));
                String last = (String) shown.get(0);
                assertThat(last.isEmpty())
                        .as(figure + " of member " + member + " is missing")
                        .isEqualTo(member == VICTIM);
                if (member != VICTIM) {
                    String line = metrics.lines()
                            .filter(one -> one.startsWith(figure.metric() + " "))
                            .findFirst()
                            .orElseThrow();
                    double expected =
                            Double.parseDouble(line.substring(figure.metric().length())) * figure.unit();
                    assertThat(Double.parseDouble(last)).as(line).isCloseTo(expected, within(1e-6));
                }
            }
        }
    }

    private static String metricsOf(int member) throws IOException {
        try (InputStream in = URI.create(adminOf(member) + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @Order(5)
    void anEventOpensItsFailOverAndAMemberWithoutAQuorumSaysThatItServesNoClients() {
        ensemble.restart(VICTIM);
        ensemble.awaitServing();
        int leader = ensemble.leader().orElseThrow();
        int viewer = leader == 2 ? 3 : 2;
        browser.at(adminOf(viewer)).open("overview", "Healthy: tolerates one failure");
        ensemble.kill(leader);
        browser.awaitText("Member " + leader + " is missing. The ensemble tolerates no further failure.");
        browser.awaitText("Lost member " + leader);
        // Use the newest event about the lost leader. On a busy machine there may be an earlier one, from when the
        // leader was merely slow to answer.
        browser.run(
                "[...document.querySelectorAll('a.opens')].find(one => one.textContent.startsWith(arguments[0])).focus()",
                "Lost member " + leader);
        browser.press(Keys.ENTER);
        browser.awaitText("Clients could not write for ");
        await("the states of both survivors").atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            String figure = String.valueOf(browser.run("return document.querySelector('.failover').innerText"));
            assertThat(count(".failover .track:not(.writes):has(.leading, .following)"))
                    .as(figure)
                    .isEqualTo(3);
            assertThat(count(".failover .track:not([data-member='" + leader + "']):has(.election, .synchronization)"))
                    .as(figure)
                    .isEqualTo(2);
        });
        assertThat(count(".failover .track[data-member='" + leader + "'] .lost"))
                .isOne();
        assertThat(count(".failover .track .gap")).isOne();
        browser.check("fail-over-page");
        browser.screen(Browser.NARROW, false);
        browser.run("document.querySelector('.failover').scrollIntoView()");
        browser.check("fail-over-400");
        browser.screen(Browser.WIDE, true);
        browser.save(IMAGES.resolve("console-fail-over-dark.png"), ".failover", MARGIN);
        browser.screen(Browser.WIDE, false);

        ensemble.kill(1 + 2 + 3 - leader - viewer);
        browser.awaitText(" does not serve clients.");
        assertThat(browser.run("return document.querySelector('tr.self').innerText"))
                .asString()
                .contains("not serving clients")
                .doesNotContainPattern("(?<!not )serving clients");
        browser.run("scrollTo(0, 0)");
        browser.check("no-quorum");

        ensemble.kill(viewer);
        browser.awaitText("Health unknown: the server is not responding.");
        assertThat(header()).contains("orders-production");
    }
}
