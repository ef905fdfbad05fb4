package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.testing.TestMember;
import dev.baton.testing.harness.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** Follows the shop's README in a browser. One test does it all, because starting the shop takes minutes. */
@Timeout(900)
class ShopConsoleIT {
    private static final Path SAMPLE = Shop.CHECKOUT.resolve("samples/shop");
    private static final Map<String, String> PORTS =
            Map.of("8081", "inventory-1", "8082", "inventory-2", "8083", "orders-1", "8084", "orders-2");

    @TempDir
    Path folder;

    private ChromeDriver browser;

    @BeforeEach
    void startBrowser() {
        Optional<File> chromium = program("chromium");
        Optional<File> driver = program("chromedriver");
        assumeTrue(chromium.isPresent() && driver.isPresent(), "Chromium is not installed");
        ChromeOptions options = new ChromeOptions().setBinary(chromium.get());
        options.addArguments("--headless", "--disable-background-networking", "--disable-component-update");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        browser = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(driver.get())
                        .build(),
                options);
    }

    @AfterEach
    void stopBrowser() {
        if (browser != null) {
            browser.quit();
        }
    }

    @Test
    void theReadmeLeadsToTheTasksTheLocksAndTheShopsOwnPage() throws Exception {
        try (Shop shop = Shop.start(folder, Map.of(), "-Dmaven.test.skip")) {
            String order = shop.instance("orders-1")
                    .post("/orders?item=tea&payLater=true")
                    .get(90, TimeUnit.SECONDS)
                    .body();
            int port = Ports.free();
            String readme = withPortsOf(shop, Files.readString(SAMPLE.resolve("README.md")))
                    .replace(
                            "localhost:2181,localhost:2182,localhost:2183",
                            shop.servers().connectString())
                    .replace("localhost:8090", "localhost:" + port);
            try (JavaProcess console = startConsole(readme, port)) {
                await("the console").atMost(Instance.PATIENCE).until(console::output, text -> text.contains("Ctrl-C"));

                cancelTheTaskOf(order, linkTo("tasks", readme));
                assertThat(shop.query(String.class, "select task_key from baton_outbox_tasks"))
                        .isEmpty();

                browser.get("http://localhost:" + port + "/#/jobs?path=" + ShopJobIT.JOB);
                await("a run with its service instance")
                        .atMost(Instance.PATIENCE)
                        .until(this::text, text -> text.matches("(?s).*:\\d+ orders-[12].*"));

                shop.configure("inventory.picking-time", "30s");
                var unused = shop.instance("inventory-1").post("/stock/coffee/take");
                browser.get(linkTo("locks", readme));
                awaitText("coffee");
                assertThat(text())
                        .contains(Long.toString(
                                shop.instance("inventory-1").process().pid()));
            }
            watchAnOutage(shop);
        }
    }

    private JavaProcess startConsole(String readme, int port) {
        String command = readme.lines()
                .filter(line -> line.startsWith("baton console"))
                .findFirst()
                .orElseThrow();
        List<String> words = new ArrayList<>(List.of(
                "-jar", Shop.CHECKOUT.resolve("tools/cli/target/baton.jar").toString()));
        words.addAll(List.of(command.substring("baton ".length()).split(" ")));
        words.addAll(List.of("--port", Integer.toString(port)));
        // As with compose.yaml, no admin port can be reached. The default one could belong to another program here.
        Map<String, String> variables = Map.of("BATON_ADMIN", "http://{host}:" + Ports.free());
        return JavaProcess.start(folder.resolve("console.log"), variables, words);
    }

    private void cancelTheTaskOf(String order, String page) {
        browser.get(page);
        awaitText(order);
        browser.findElement(By.cssSelector("input[type=search]")).sendKeys(order + Keys.ENTER);
        click("Cancel…");
        click("Sign in to make this change…");
        await().atMost(Instance.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> browser.findElement(By.name("changes")).click());
        click("Sign in");
        click("Cancel this task");
        awaitText("Done.");
        click("Close");
    }

    private void watchAnOutage(Shop shop) throws IOException {
        String page = Files.readString(SAMPLE.resolve("orders/src/main/resources/static/index.html"));
        browser.get(Files.writeString(folder.resolve("index.html"), withPortsOf(shop, page))
                .toUri()
                .toString());
        awaitText("orders-2 connected");

        shop.servers().members().forEach(TestMember::kill);
        for (String instance : PORTS.values()) {
            awaitText(instance + " not connected");
        }
        // The endpoint now takes about a second, so a timeout of that length would let only some answers through.
        await().during(Duration.ofSeconds(10))
                .atMost(Instance.PATIENCE)
                .failFast(() -> assertThat(text()).doesNotContain("does not answer"))
                .until(() -> text().contains("orders-1 not connected"));
        shop.instance("orders-2").close();
        awaitText("orders-2 does not answer");
    }

    /** Replaces the ports of compose.yaml with those of the running instances. */
    private static String withPortsOf(Shop shop, String text) {
        return Pattern.compile("808[1-4]")
                .matcher(text)
                .replaceAll(port ->
                        Integer.toString(shop.instance(PORTS.get(port.group())).port()));
    }

    private static String linkTo(String page, String readme) {
        return Pattern.compile("<(http://[^>]+#/" + page + ")>")
                .matcher(readme)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private void click(String button) {
        await(button)
                .atMost(Instance.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> browser.findElement(By.xpath("//button[normalize-space()='" + button + "']"))
                        .click());
    }

    private void awaitText(String expected) {
        await().atMost(Instance.PATIENCE).untilAsserted(() -> assertThat(text()).contains(expected));
    }

    private String text() {
        return browser.findElement(By.tagName("body")).getText();
    }

    private static Optional<File> program(String name) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> new File(directory, name))
                .filter(File::canExecute)
                .findFirst();
    }
}
