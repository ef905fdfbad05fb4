package dev.baton.conformance.console;

import static dev.baton.conformance.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.net.AdminClient;
import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.conformance.harness.EnsembleUnderTest;
import dev.baton.conformance.harness.Ports;
import dev.baton.conformance.harness.ServerKind;
import dev.baton.conformance.harness.ServerLogs;
import dev.baton.conformance.harness.ServerSettings;
import dev.baton.conformance.harness.ServerUnderTest;
import dev.baton.conformance.harness.SharedServers;
import dev.baton.conformance.harness.Terminal;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.backup.Backup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at each page of the console of an ensemble with three members, and at the console of the command line for a
 * server of Apache ZooKeeper. One class has all tests with a browser, whose start takes longer than most tests. With {@code -Dbaton.console.images=docs/images}
 * the test also renews the pictures of the documentation.
 */
@ExtendWith({Browser.Needed.class, ServerLogs.class})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleIT.class);
    private static final Path IMAGES = Path.of(System.getProperty("baton.console.images", "target/console"));
    private static final int MARGIN = 8;
    private static final String LOCK = "/locks/ledger";
    private static final int VICTIM = 1;
    private static final int LEADER = 3;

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
                    .withConfig(
                            "admin.serverPort",
                            ADMIN_PORTS.get(ADMIN_PORTS.size() - 1).toString());
        });
        ensemble.start();
        client = BatonClient.connect(ensemble.member(LEADER).connectString());
        client.create("/config", "{\"currency\":\"EUR\"}".getBytes(StandardCharsets.UTF_8));
        browser = new Browser("http://127.0.0.1:" + ADMIN_PORTS.get(LEADER - 1));
        browser.open("now", "Last day");
    }

    @AfterAll
    static void stop() {
        browser.close();
        client.close();
        ensemble.close();
    }

    @Test
    @Order(1)
    void everyPageShowsItsData() throws InterruptedException {
        try (LockHandle lock = Mutex.on(client, LOCK).acquire(Duration.ofSeconds(30))) {
            Object paint = browser.run("return performance.getEntriesByName('first-contentful-paint')[0].startTime");
            LOG.warn("the first view appeared after {} ms", paint);
            check("now");
            see("locks", LOCK);
            see("sessions", "127.0.0.1");
            see("tree?path=/config", "\"currency\": \"EUR\"");
            see("slow", "Busiest clients");
            see("backups", "The last snapshot");
            see("members", "3 voters, 0 observers.");
            see("settings", "tickTime");
            assertThat(lock.isHeld()).isTrue();
        }
    }

    private static void see(String page, String text) {
        browser.follow(page, text);
        check(page);
    }

    private static void check(String page) {
        assertThat(browser.errors()).as(page).isEmpty();
        browser.save(IMAGES.resolve("console-" + page.replaceAll("\\?.*", "") + ".png"));
    }

    /** The state of an ensemble in the form of the admin commands, and the first sentence about it. */
    @ParameterizedTest
    @Order(1)
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "serving: false, members: null | This member does not serve clients.",
                "serving: false, members: {self: null, members: [up(1), up(2), down(3)]}"
                        + " | Clients cannot write, or they wait long.",
                "members: null | Fine. This is a standalone server.",
                "members: {self: 1, members: [up(2)]} | All members work, but none of them may fail.",
                "members: {self: 1, members: [up(2), up(3), up(4), up(5)]} | Fine. 2 members may fail.",
                "members: {self: 1, members: [up(2), up(3), up(4), down(5)]} | Member 5 is missing. One more may fail.",
                "members: {self: 1, members: [up(2), up(3), down(4), down(5)]} | Members 4 and 5 are missing. No other member may fail.",
                "members: {self: null, members: [up(1), up(2), up(3)]} | Fine. One member may fail.",
                "members: {self: null, members: [up(1), up(2), {...down(null), address: 'zk3:2181'}]}"
                        + " | Member zk3:2181 is missing. No other member may fail.",
                "limits: {limits: [{limit: 'dataDir bytes', used: 95, max: 100}]} | A disk of this member is nearly full.",
                "events: [{event: 'slow-sync', until: Date.now(), text: ''}] | Writes wait for the disk of this member.",
                "events: [{event: 'slow-sync', until: 0, text: ''}], members: null | Fine. This is a standalone server."
            })
    void theFirstSentenceSaysWhatMatters(String state, String sentence) {
        assertThat(browser.run("const {findings} = await import('/console/verdict.js');"
                        + "const up = (id) => ({id, voter: true, reachable: true});"
                        + "const down = (id) => ({id, voter: true, reachable: false, problem: 'no answer'});"
                        + "return findings({serving: true, members: null, limits: null, events: [], " + state
                        + "})[0].sentence"))
                .isEqualTo(sentence);
    }

    @ParameterizedTest
    @Order(1)
    @CsvSource({
        "'a b c', 'a x c', ' a -b +x  c'",
        "'', 'a', +a",
        "'a b', 'a b', 2 equal lines",
        "'1 2 3 4 5 6 7', '1 2 3 4 5 6 8', '4 equal lines  5  6 -7 +8'",
        "'a b c d', 'b c d e', '-a  b  c  d +e'"
    })
    void aChangeShowsTheLinesThatDiffer(String before, String after, String expected) {
        assertThat(browser.run(
                        "const {difference} = await import('/console/difference.js');"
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
            signIn();
            browser.run(
                    "[...document.querySelectorAll('tr')].find(row => row.textContent.includes(arguments[0]))"
                            + ".querySelector('button').click()",
                    "0x" + Long.toHexString(session));
            browser.click("End this session");
            browser.awaitText("Done.");
            browser.click("Close");
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static void signIn() {
        browser.click("Read-only");
        browser.type("input[type=password]", "secret");
        browser.run("document.querySelector('input[type=checkbox]').click()");
        browser.click("Sign in");
        browser.awaitText("Changes are on");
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
        signIn();

        browser.click("Restore …");
        browser.awaitText("baton undo /limits --at 0x");
        client.setData("/limits", text("another client"));
        browser.click("Restore this version");
        browser.awaitText("Another client has changed /limits meanwhile.");
        assertThat(client.getData("/limits").data()).isEqualTo(text("another client"));
        browser.click("Close");

        browser.awaitText("+ another client");
        browser.click("Restore …");
        browser.click("Restore this version");
        browser.awaitText("Done.");
        assertThat(client.getData("/limits").data()).isEqualTo(text(limits.formatted(50)));
        browser.click("Close");
        client.delete("/limits");
        browser.awaitText("This znode does not exist.");
        browser.awaitText("Deleted");
        browser.click("Restore …");
        browser.click("Restore this version");
        browser.awaitText("Done.");
        assertThat(client.getData("/limits").data()).isEqualTo(text(limits.formatted(50)));
    }

    @Test
    @Order(2)
    void aFollowerPassesTheChangesOfAnOperatorToTheLeader() throws InterruptedException {
        client.create("/passed", text("1"));
        String first = "0x" + Long.toHexString(client.getData("/passed").stat().czxid());
        client.setData("/passed", text("2"));
        String follower = "http://127.0.0.1:" + ADMIN_PORTS.get(VICTIM - 1);
        AdminClient admin = new AdminClient(follower, AuthInfo.digest("operator", "secret"), null, 30_000);
        try (BatonClient other = BatonClient.connect(ensemble.member(VICTIM).connectString())) {
            other.sync("/");
            assertThat(admin.post("undo?path=/passed&zxid=" + first)).containsEntry("changed", true);
            assertThat(client.getData("/passed").data()).isEqualTo(text("1"));

            LockHandle held = Mutex.on(client, "/locks/passed").acquire(Duration.ofSeconds(30));
            other.sync("/");
            String token = "0x" + Long.toHexString(held.fencingToken());
            assertThat(admin.post("release_lock?path=/locks/passed&holders=" + token))
                    .containsEntry("released", 1L);
            assertThat(held.lost().orTimeout(30, TimeUnit.SECONDS).join()).isEqualTo(LostReason.NODE_DELETED);
        }
    }

    /** An operator copies the commands of the console, and a client chooses the names of znodes. */
    @Test
    @Order(2)
    void aNameOfAZnodeIsOneWordOfTheCommandsToCopy() throws InterruptedException {
        client.create("/it's $(reboot); a", text("1"));
        browser.open("tree?path=%2Fit%27s%20%24(reboot)%3B%20a&history", "Created");
        String quoted = "'/it'\\''s $(reboot); a'";
        assertThat(browser.text()).contains("baton get -s " + quoted, "baton log blame " + quoted + " --from /");
        assertThat(browser.errors()).isEmpty();
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    @Order(2)
    void anOperatorTakesALockFromItsHolder() throws InterruptedException {
        String path = "/locks/stock";
        try (BatonClient other = BatonClient.connect(ensemble.member(VICTIM).connectString())) {
            LockHandle held = Mutex.on(client, path).acquire(Duration.ofSeconds(30));
            CompletableFuture<LockHandle> next = Mutex.on(other, path).acquireAsync(Duration.ofSeconds(30));
            browser.open("locks", path);
            signIn();
            browser.run(
                    "[...document.querySelectorAll('tr')].find(row => row.textContent.includes(arguments[0]))"
                            + ".querySelector('button').click()",
                    path);
            browser.awaitText("The holder loses the lock");
            assertThat(browser.text())
                    .contains("process " + ProcessHandle.current().pid(), "Holder", "Next");
            browser.save(IMAGES.resolve("console-release.png"), "dialog", 0);
            browser.click("Release " + path);
            browser.awaitText("Done.");
            assertThat(next.orTimeout(30, TimeUnit.SECONDS).join().isHeld()).isTrue();
            assertThat(held.lost().orTimeout(30, TimeUnit.SECONDS).join()).isEqualTo(LostReason.NODE_DELETED);
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    @Order(2)
    void theBackupsOfTheMemberAreInAList() throws IOException {
        browser.open("backups", "There is no backup in " + backups);
        Path data = ensemble.member(LEADER).dataDir();
        Instant now = Instant.now();
        for (int hours = 3; hours > 0; hours--) {
            Backup.save(data, data, backups, now.minus(Duration.ofHours(hours)));
        }
        browser.awaitText("3 backups, the newest from 1 h ago.");
        Terminal terminal = new Terminal(Map.of());
        Path first = Backup.list(backups).get(0).file();
        terminal.run("backup", "verify", first.toString());
        assertThat(terminal.exitCode()).isZero();
        assertThat(terminal.run("backup", "list", backups.toString())).contains("VERIFIED", "yes", "no");
        browser.awaitText(" s ago\nThe last snapshot");
        assertThat(browser.text()).contains(first.getFileName().toString(), "not yet");
        browser.run("const slider = document.querySelector('input[type=range]');"
                + "slider.value = slider.min; slider.dispatchEvent(new Event('input'))");
        browser.awaitText("baton restore " + Backup.list(backups).get(1).file() + " --at ");
        assertThat(browser.errors()).isEmpty();
        browser.save(IMAGES.resolve("console-backups.png"), "table", MARGIN);
        browser.at("http://127.0.0.1:" + ADMIN_PORTS.get(VICTIM - 1))
                .open("backups", "This member does not know of any backup.");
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
    void theConsoleOfTheCommandLineSaysWhichCommandsApacheDoesNotHave() throws IOException, InterruptedException {
        String path = "/apache/stock";
        int port = Ports.free();
        ServerUnderTest server = SharedServers.of(ServerKind.APACHE);
        try (BatonClient user = BatonClient.connect(server.connectString());
                LockHandle lock = Mutex.on(user, path).acquire(Duration.ofSeconds(30));
                ApacheAdmin admin = new ApacheAdmin(
                        server, path + "/" + user.getChildren(path).names().get(0))) {
            Terminal terminal =
                    new Terminal(Map.of("CONNECT", server.connectString(), "ADMIN", admin.address(), "TIMEOUT", "5"));
            Thread console = new Thread(() -> terminal.run("console", "--port", Integer.toString(port)), "console");
            console.start();
            try {
                await("the console").ignoreExceptions().until(() -> {
                    new Socket(InetAddress.getLoopbackAddress(), port).close();
                    return true;
                });
                Browser local = browser.at("http://127.0.0.1:" + port);
                local.open(
                        "tree?path=/apache&history", "The servers of this ensemble have no command for the history.");
                local.follow("backups", "The servers of this ensemble have no list of backups.");
                local.follow("locks", path);
                local.click("Release …");
                local.awaitText("The servers of this ensemble do not have this command. Use the command line.");
                assertThat(local.text()).contains("baton locks --release " + path);
                assertThat(local.errors()).isEmpty();
                assertThat(lock.isHeld()).isTrue();
            } finally {
                console.interrupt();
                console.join();
            }
        }
    }

    @Test
    @Order(4)
    void aKilledMemberIsTheFirstThingToSee() {
        browser.open("now", "Last day");
        ensemble.kill(VICTIM);
        browser.awaitText("Member 1 is missing. No other member may fail.");
        assertThat(browser.errors()).isEmpty();
        browser.save(IMAGES.resolve("console-fault.png"));
    }
}
