package dev.baton.integration.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.testing.harness.ServerLogs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.openqa.selenium.Keys;

/** Tests that the pages about the ensemble and the tree state only what they know, and do what they say. */
@ExtendWith({Browser.Needed.class, ServerLogs.class})
@Execution(ExecutionMode.SAME_THREAD)
@Tag("extended")
class ConsoleEnsembleIT {
    private static final String FILTER = "input[type=search]";
    private static final String RESTORE = "Restore this version";

    /** Grants everything to a user who never signs in. */
    private static final List<Acl> PRIVATE = List.of(new Acl(Perms.ALL, new AclId("digest", "owner:unknown")));

    private static ConsoleEnsemble ensemble;
    private static int viewer;

    /** A client of a member other than the one that serves the console. */
    private static BatonClient client;

    private static Browser browser;
    private static LocalConsole console;

    @BeforeAll
    static void start() {
        ensemble = ConsoleEnsemble.start(
                settings -> settings.withoutConfig("minSessionTimeout").withoutConfig("maxSessionTimeout"));
        viewer = ensemble.follower();
        client =
                BatonClient.connect(ensemble.members().member(ensemble.leader()).connectString());
        browser = new Browser(ensemble.url(viewer));
        console = ensemble.localConsole(viewer);
    }

    @AfterAll
    static void stop() {
        browser.close();
        console.close();
        client.close();
        ensemble.close();
    }

    @AfterEach
    void noScriptFailed() {
        assertThat(browser.errors()).isEmpty();
    }

    private static byte[] text(String text) {
        return text.getBytes(UTF_8);
    }

    private static List<Browser> bothConsoles() {
        return List.of(browser, browser.at(console.url()));
    }

    private static String sessionOf(BatonClient user) {
        return "0x" + Long.toHexString(user.sessionId());
    }

    private static void signInAsSuperUser() {
        browser.click("Read-only");
        browser.fill("input[name=user]", "super");
        browser.submitSignIn();
    }

    /** Returns the text of the first table row whose first cell has this text. */
    private static String row(Object name) {
        return String.valueOf(browser.run(
                "return [...document.querySelectorAll('tbody tr')].map(row => [...row.cells].map(cell => cell.innerText.trim()))"
                        + ".find(cells => cells[0] === arguments[0]).join('|')",
                name.toString()));
    }

    @Test
    void protectedHistoryAppearsWithSigningInAndDisappearsWithSigningOut() {
        client.create("/rotated", text("old password"), CreateOptions.DEFAULT.withAcl(PRIVATE));
        client.delete("/rotated");
        client.create("/rotated", text("public"));
        for (Browser one : bothConsoles()) {
            one.open("tree?path=/rotated&history", "Created");
            assertThat(one.text()).doesNotContain("old password", "Sign out");
            signInAsSuperUser();
            one.awaitText("old password");
            one.awaitText("Signed in as super");
            one.checkOnEachScreen("signed-in");

            one.click("Sign out");
            assertThat(one.text()).doesNotContain("old password", "Signed in", "Changes enabled");
            one.awaitText("Created");
            assertThat(one.text()).contains("public").doesNotContain("old password");
        }
    }

    @Test
    void signingOutAlsoClearsOtherPagesButKeepsWhatWasTyped() {
        client.transaction()
                .create("/vault", null)
                .create("/vault/key-of-ann", null)
                .commit();
        client.setAcl("/vault", PRIVATE, BatonClient.ANY_VERSION);
        browser.open("tree", "Modified");
        signInAsSuperUser();
        browser.awaitText("Modified");
        browser.fill(FILTER, "key-of" + Keys.ENTER);
        browser.awaitText("1 match in all");
        browser.follow("members", "3 voters");
        browser.click("Sign out");
        browser.follow("tree", "Modified");
        assertThat(browser.text()).doesNotContain("key-of-ann");
        assertThat(browser.run("return document.querySelector(arguments[0]).value", FILTER))
                .isEqualTo("key-of");
    }

    @Test
    void slowWritesOfAllMembersAreListed() {
        int other = ConsoleEnsemble.third(viewer, ensemble.leader());
        for (Browser one : bothConsoles()) {
            one.open("slow", "No slow writes");
            assertThat(one.text()).doesNotContain("Incomplete");
            one.run("""
                    const write = {time: 1, operation: 'CREATE', path: '/late', members_behind: [], total_millis: 1500};
                    const original = fetch;
                    window.fetch = async (url, options) => url.endsWith('/slow?member=' + arguments[0])
                        ? Response.json({writes: [write]})
                        : original(url, options)""", other);
            one.awaitText("create /late");
            assertThat(row(other)).contains("create /late");
        }
    }

    @Test
    void aMemberThatIsDownIsNamed() {
        int dead = ConsoleEnsemble.third(viewer, ensemble.leader());
        ensemble.members().kill(dead);
        try {
            for (Browser one : bothConsoles()) {
                one.open("members", "Member " + dead + " is missing");
                one.awaitReload();
                assertThat(row(dead)).contains("missing");
                assertThat(row(viewer)).doesNotContain("missing");
                one.checkOnEachScreen("members-one-down");
                one.follow("slow", "Incomplete: member " + dead + " could not be asked");
                assertThat(one.text()).contains("No slow writes on the members that answered.");
            }
        } finally {
            ensemble.members().restart(dead);
        }
    }

    @Test
    void settingsShowTheValuesInEffect() {
        browser.open("settings", "tickTime");
        assertThat(row("minSessionTimeout")).startsWith("minSessionTimeout|1000|default");
        assertThat(row("maxSessionTimeout")).startsWith("maxSessionTimeout|10000|default");
        assertThat(row("dataLogDir")).contains(ensemble.members().member(viewer).dataDir() + "|default");
        assertThat(row("connectToLearnerMasterLimit").split("\\|", -1)[1])
                .isEqualTo(row("initLimit").split("\\|", -1)[1]);
    }

    @Test
    void aVersionIsOfferedOnlyIfItCanBeRestored() {
        CreateOptions ephemeral = CreateOptions.of(CreateMode.EPHEMERAL);
        client.create("/worker", text("first"), ephemeral);
        client.setData("/worker", text("second"));
        browser.open("tree?path=/worker&history", "Data changed");
        assertThat(browser.text()).doesNotContain(RESTORE);
        client.delete("/worker");
        browser.awaitText("Deleted");
        assertThat(browser.text())
                .contains("Ephemeral znodes cannot be restored.")
                .doesNotContain(RESTORE);

        client.transaction()
                .create("/app", null)
                .create("/app/limit", text("5"))
                .commit();
        client.transaction().delete("/app/limit").delete("/app").commit();
        browser.open("tree?path=/app/limit&history", "Deleted");
        assertThat(browser.text()).contains("Restore /app first").doesNotContain(RESTORE);
        client.create("/app", null);
        browser.awaitText(RESTORE);
    }

    @Test
    void theCommandsNameTheServersOfTheConsole() {
        String baton = "baton --connect " + ensemble.members().member(viewer).connectString() + " ";
        client.create("/named", text("1"));
        for (Browser one : bothConsoles()) {
            one.open("tree?path=/named", "Modified");
            assertThat(one.text()).containsPattern(baton + ".*get -s /named");
            one.follow("members", "3 voters");
            assertThat(one.text()).containsPattern(baton + ".*member remove 4");
            one.clickInRow(ensemble.members().member(viewer).port() + "", "Make leader…");
            assertThat(one.text()).containsPattern(baton + ".*leader move " + viewer);
            one.click("Close");
            one.follow("sessions?host=127.0.0.1", sessionOf(client));
            one.clickInRow(sessionOf(client), "Expire…");
            assertThat(one.text()).containsPattern(baton + "--admin http://\\S+ kick " + sessionOf(client));
        }
    }

    @Test
    void theCommandForALogLevelReachesTheMemberWhoseSettingsAreShown() throws IOException, InterruptedException {
        assertLogLevelCommand(browser, viewer);
        assertLogLevelCommand(browser.at(console.url()), ensemble.leader());
    }

    @Test
    void anOperatorChoosesTheMemberWhoseSettingsAreShown() {
        Browser local = browser.at(console.url());
        local.open("settings", "Member " + viewer);
        local.run("document.querySelector(arguments[0]).click()", "main a[href$='member=" + viewer + "']");
        local.awaitText("These are the settings of member " + viewer);
    }

    private static void assertLogLevelCommand(Browser one, int member) throws IOException, InterruptedException {
        one.open("settings", "tickTime");
        one.fill("input[aria-label=Logger]", "com.example");
        one.click("Change…");
        one.awaitText("curl ");
        String url = one.text().replaceFirst("(?s).*'(http://[^']+)'.*", "$1");
        // Check the address before anything is sent to it.
        assertThat(url).startsWith(ensemble.url(viewer) + "/").endsWith("&member=" + member);
        assertThat(one.text()).contains("settings of member " + member, "on member " + member);
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                    .contains("com.example");
        }
    }

    @Test
    void aTrailingLineBreakIsShownAndCanBeRemoved() {
        client.create("/port", text("8080\n"));
        browser.open("tree?path=/port&history", "Created");
        assertThat(browser.text()).contains("8080↵", "ends with a line break", " -- /port 8080\n");

        browser.at(console.url()).open("tree?path=/port", "8080↵");
        signInAsSuperUser();
        browser.awaitText("8080↵");
        browser.click("Remove the line break…");
        browser.awaitText("− 8080↵\n+ 8080");
        browser.confirm("Save /port");
        client.sync("/port");
        assertThat(client.getData("/port").data()).isEqualTo(text("8080"));

        browser.awaitText("Data: 4 B");
        browser.click("Edit…");
        browser.fill("textarea", "9090" + Keys.ENTER);
        browser.awaitText("+ 9090↵");
        browser.checkOnEachScreen("line-break");
        browser.click("Remove the line break");
        browser.confirm("Save /port");
        client.sync("/port");
        assertThat(client.getData("/port").data()).isEqualTo(text("9090"));
    }

    @Test
    void aFileThatEndsWithALineBreakCausesNoWarning() {
        client.create("/file", text("a=1\nb=2\n"));
        browser.open("tree?path=/file", "b=2");
        assertThat(browser.text()).doesNotContain("↵", "line break");
    }

    @Test
    void theHistoryLinksToASessionOfAnotherMember() {
        int other = ConsoleEnsemble.third(viewer, ensemble.leader());
        try (BatonClient author =
                BatonClient.connect(ensemble.members().member(other).connectString())) {
            author.create("/authored", text("1"));
            for (Browser one : bothConsoles()) {
                one.open("tree?path=/authored&history", "Created");
                assertThat(one.run("return document.querySelector('.history').innerText"))
                        .asString()
                        .contains("127.0.0.1:");
                one.run("document.querySelector('.history a[href^=\"#/sessions\"]').click()");
                one.awaitText("All hosts / 127.0.0.1");
                assertThat(one.run("return document.querySelector('tr[aria-current]').innerText"))
                        .asString()
                        .contains(sessionOf(author));
            }
        }
        browser.awaitText("was not found");
    }

    @Test
    void aFilterMatchesWhatIsShownInItsOwnList() {
        browser.open("sessions?host=127.0.0.1", sessionOf(client));
        browser.fill(FILTER, "expires_at");
        browser.awaitReload();
        assertThat(browser.text()).contains("No sessions match.");
        browser.fill(FILTER, " ago");
        browser.awaitText(sessionOf(client));
        browser.run("location.hash = '/sessions?host=other'");
        browser.awaitText("All hosts / other");
        assertThat(browser.run("return document.querySelector(arguments[0]).value", FILTER))
                .isEqualTo("");

        browser.follow("settings", "tickTime");
        browser.fill(FILTER, "description");
        browser.awaitText("No settings match.");
        browser.fill(FILTER, "10000");
        browser.awaitText("maxSessionTimeout");
    }
}
