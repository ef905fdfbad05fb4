package dev.baton.integration.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.openqa.selenium.Keys;

/** Tests the Tasks page. {@code ShopConsoleIT} does so with a real application. */
@ExtendWith({Browser.Needed.class, ServerLogs.class})
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleTasksIT {
    private static final String SEARCH = "input[type=search]";

    private final String admin = Integer.toString(Ports.free());
    private ServerUnderTest server;
    private Browser chromium;
    private MockActuator application;
    private LocalConsole console;
    private Browser browser;

    @BeforeAll
    void start() {
        server = ServerProduct.BATON
                .server(ServerSettings.forSuites()
                        .withConfig("admin.enableServer", "true")
                        .withConfig("admin.serverPort", admin))
                .start();
        try (BatonClient client = BatonClient.connect(server.connectString())) {
            Acl operator = new Acl(Perms.ALL, new AclId("digest", "operator:7jWRZ6rRChO2XKqMVWLii1hb7YQ="));
            client.setAcl("/", List.of(new Acl(Perms.ALL, AclId.ANYONE), operator), BatonClient.ANY_VERSION);
        }
        chromium = new Browser("");
    }

    @AfterAll
    void stop() {
        chromium.close();
        server.close();
    }

    @BeforeEach
    void startApplication() throws IOException {
        application = new MockActuator();
        for (int order = 10; order < 55; order++) {
            application.tasks.put("order-" + order, "tea for " + order);
        }
    }

    @AfterEach
    void stopConsole() {
        browser.run("setTimeout(() => location.assign('about:blank'))");
        console.close();
        application.close();
    }

    @Test
    void withoutAnEndpointThePageSaysHowToNameOne() {
        startConsole(Map.of());

        browser.open("tasks", "baton --connect " + server.connectString());
        assertThat(browser.text()).contains("console --actuator http://", "BATON_ACTUATOR_AUTH");
        browser.checkOnEachScreen("tasks-without-endpoint");
    }

    @Test
    void anOperatorFindsRunsAndCancelsTasks() {
        application.tasks.put("order-10", "x".repeat(5_000));
        application.tasks.put("vip/ü+1 &key=2#", "<b>cake</b>");
        startConsole(Map.of(), "--actuator", application.url());

        browser.open("tasks", "46 waiting tasks");
        assertThat(browser.text())
                .contains("order-29", "tea for 29", "Jan 2100")
                .doesNotContain("order-30");
        browser.checkOnEachScreen("tasks");
        browser.click("Next");
        browser.awaitText("order-30");
        assertThat((String) browser.run("return location.hash"))
                .as("the URL names the page")
                .contains("after=");
        browser.click("First");
        browser.awaitText("order-11");
        browser.click("Next");
        browser.awaitText("order-30");

        browser.signIn();
        browser.fill(SEARCH, "order-1" + Keys.ENTER);
        browser.awaitText("order-11");
        assertThat(browser.text()).doesNotContain("order-20", "Next");
        browser.clickInRow("order-11", "Run now…");
        browser.confirm("Run this task now");
        browser.fill(SEARCH, "vip/ü+1 &key=2#" + Keys.ENTER);
        browser.awaitText("<b>cake</b>");
        browser.click("Cancel…");
        browser.confirm("Cancel this task");
        browser.awaitText("no waiting task whose key begins with this text");
        assertThat(application.changes).containsExactly("run order-11", "cancel vip/ü+1 &key=2#");

        browser.type("select", "reports");
        browser.awaitText("This queue has no waiting task.");
        assertThat(browser.run("return document.querySelector(arguments[0]).value", SEARCH))
                .isEqualTo("");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void cancellingSparesALaterTaskWithTheSameKey() {
        startConsole(Map.of(), "--actuator", application.url());
        browser.open("tasks?queue=orders&prefix=order-42", "tea for 42");
        browser.signIn();
        browser.click("Cancel…");

        application.tasks.put("order-42", "a reminder");
        browser.click("Cancel this task");
        browser.awaitText("now has another due time or payload");
        application.tasks.remove("order-42");
        browser.click("Cancel this task");
        browser.awaitText("no longer waiting");

        assertThat(application.changes).isEmpty();
    }

    @Test
    void theEnsemblesCredentialsStayAwayFromTheApplication() {
        startConsole(Map.of("AUTH", "digest:operator:secret"), "--actuator", application.url());
        openWithKey();
        browser.signIn();
        browser.clickInRow("order-11", "Cancel…");
        browser.confirm("Cancel this task");

        assertThat(application.logins).containsExactly("null");
    }

    @Test
    void theApplicationsCredentialsNeedTheKey() {
        startConsole(Map.of("ACTUATOR", application.url(), "ACTUATOR_AUTH", "bearer:to$$ken"));
        browser.open("tasks", "Open the address");
        assertThat(application.logins).isEmpty();

        openWithKey();
        assertThat(application.logins).containsExactly("Bearer to$$ken");
    }

    @Test
    void aRefusalNamesItsRemedyAndOffersNoSignIn() {
        startConsole(Map.of(), "--actuator", application.url());

        application.statusOfPost = 404;
        browser.open("tasks", "access=unrestricted");
        assertThat(browser.text()).contains("45 waiting tasks");
        application.statusOfGet = 401;
        browser.open("tasks", "Set BATON_ACTUATOR_AUTH");
        assertThat(browser.text()).doesNotContain("Sign in");
    }

    private void startConsole(Map<String, String> variables, String... options) {
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(Map.of("CONNECT", server.connectString(), "ADMIN", "http://127.0.0.1:" + admin));
        console = new LocalConsole(new Terminal(all), "shop", options);
        browser = chromium.at(console.url());
    }

    private void openWithKey() {
        browser.open("tasks", "Open the address");
        browser.run("setTimeout(() => location.assign(arguments[0]))", "/" + console.keyQuery() + "#/tasks");
        browser.awaitText("order-11");
    }
}
