package dev.baton.integration.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.integration.harness.Terminal;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the Locks page of a {@code baton console} that reaches no admin port. */
@ExtendWith({Browser.Needed.class, ServerLogs.class})
@Tag("extended")
class ConsoleLocksIT {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private static ServerUnderTest server;
    private static BatonClient client;
    private static LocalConsole console;
    private static Browser browser;

    @BeforeAll
    static void start() {
        server = ServerProduct.BATON
                .server(ServerSettings.forSuites().withConfig("admin.enableServer", "false"))
                .start();
        client = BatonClient.connect(server.connectString());
        console = new LocalConsole(
                new Terminal(Map.of("CONNECT", server.connectString(), "ADMIN", "http://127.0.0.1:1")), "shop");
        browser = new Browser(console.url());
    }

    @AfterAll
    static void stop() {
        browser.close();
        console.close();
        client.close();
        server.close();
    }

    @Test
    void thePageSearchesAndSaysWhere() throws InterruptedException {
        try (LockHandle usual = Mutex.on(client, "/locks/stock").acquire(WAIT);
                LockHandle other = Mutex.on(client, "/billing/ledger").acquire(WAIT)) {
            browser.open("locks", "/locks/stock");
            assertThat(browser.text())
                    .contains("only the locks below /locks", LockOwner.currentProcess())
                    .doesNotContain("/billing/ledger");

            browser.fill("input[name=root]", "/billing");
            browser.click("Go");
            browser.awaitText("/billing/ledger");
            assertThat(usual.isHeld() && other.isHeld()).isTrue();
        }
    }

    @Test
    void theCommandForAReleaseFreesOnlyTheHolderThatWasShown() throws InterruptedException {
        LockHandle outer = Mutex.on(client, "/locks/orders").acquire(WAIT);
        try (BatonClient second = BatonClient.connect(server.connectString());
                LockHandle nested = Mutex.on(client, "/locks/orders/17").acquire(WAIT)) {
            CompletableFuture<LockHandle> next =
                    Mutex.on(second, "/locks/orders").acquireAsync(Duration.ofMinutes(5));
            browser.open("locks?path=/locks/orders", "1 client is waiting");
            assertThat((String) browser.run("return document.querySelector('.below a[href*=session]').hash"))
                    .endsWith("0x" + Long.toHexString(client.sessionId()));
            browser.run("document.querySelector('tr.chosen button').click()");
            browser.awaitText("Equivalent command");
            String[] words = ((String) browser.run("return document.querySelector('dialog pre').textContent"))
                    .substring("baton ".length())
                    .split(" ", -1);
            browser.click("Close");

            // This terminal knows no server, so the command must name it.
            Terminal terminal = new Terminal(Map.of("CONNECT", "127.0.0.1:1"));
            String output = terminal.run(words);
            assertThat(terminal.exitCode()).as(output).isZero();
            outer.lost().orTimeout(30, TimeUnit.SECONDS).join();
            try (LockHandle later = next.orTimeout(30, TimeUnit.SECONDS).join()) {
                terminal.run(words);
                client.sync("/");
                second.sync("/");
                assertThat(nested.isHeld()).as("the nested lock").isTrue();
                assertThat(later.isHeld()).as("the later holder").isTrue();
            }
        }
    }

    @Test
    void theFilterMatchesOnlyWhatIsShown() throws InterruptedException {
        try (LockHandle held = Mutex.on(client, "/filtered/mail").acquire(WAIT)) {
            browser.open("locks?root=/filtered", "/filtered/mail");
            browser.fill("input[type=search]", "pid");
            browser.awaitText("No locks match.");
            browser.fill("input[type=search]", LockOwner.currentProcess());
            browser.awaitText("/filtered/mail");
            assertThat(held.isHeld()).isTrue();
        }
    }
}
