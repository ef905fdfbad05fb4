package dev.baton.integration.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.awt.Rectangle;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Level;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A headless Chromium that browses one site at a time. */
final class Browser implements AutoCloseable {
    static final int WIDE = 1200;
    static final int NARROW = 400;
    static final Path IMAGES = Path.of("target/console");

    private static final Duration PAGE_MAX = Duration.ofSeconds(60);
    private static final Duration LOAD_MAX = Duration.ofSeconds(10);
    private static final int LOADS = 5;
    private static final int HEIGHT = 1300;

    /**
     * Browser errors that are expected: HTTP error statuses, and changes of this machine's network (see {@link #open}).
     */
    private static final List<String> EXPECTED_ERRORS =
            List.of("the server responded with a status of", "net::ERR_NETWORK_CHANGED");

    /** Features to disable: the address bar's popup, for which Chromium would immediately start another process. */
    private static final List<String> UNUSED = List.of("WebUIOmniboxPopup", "WebUIOmniboxAimPopup");

    /** A script expression for the text of the page, without empty lines. */
    private static final String TEXT = "document.body.innerText.replace(/\\n+/g, '\\n')";

    /**
     * A script that waits for a text. It checks the page only after a change, so both processes are idle most of the
     * time.
     */
    private static final String AWAIT_TEXT = """
            const [text, millis, done] = arguments;
            const shown = () => %s.includes(text);
            if (shown()) {
              done(true);
              return;
            }
            const end = (found) => {
              changes.disconnect();
              clearTimeout(timer);
              done(found);
            };
            const changes = new MutationObserver(() => shown() && end(true));
            const timer = setTimeout(end, millis, false);
            changes.observe(document, {attributes: true, characterData: true, childList: true, subtree: true});
            """.formatted(TEXT);

    private final ChromeDriver driver;
    private final String site;
    private int loads;

    /** @param site the server's URL, without a trailing slash */
    Browser(String site) {
        this(start(), site);
        screen(WIDE, false);
    }

    private Browser(ChromeDriver driver, String site) {
        this.driver = driver;
        this.site = site;
    }

    /** Returns the same browser for another site, since starting a new process would take longer than most tests. */
    Browser at(String otherSite) {
        return new Browser(driver, otherSite);
    }

    private static ChromeDriver start() {
        ChromeOptions options = new ChromeOptions();
        options.setBinary(program("chromium").orElseThrow());
        options.addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--hide-scrollbars",
                "--disable-features=" + String.join(",", UNUSED));
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // Chromium does not start as root otherwise.
        }
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.WARNING);
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriver driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(program("chromedriver").orElseThrow())
                        .build(),
                options);
        driver.manage().timeouts().scriptTimeout(PAGE_MAX.multipliedBy(2));
        return driver;
    }

    private static Optional<File> program(String name) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> new File(folder, name))
                .filter(File::canExecute)
                .findFirst();
    }

    /** Skips tests if Chromium is not installed. */
    static final class Needed implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return program("chromium").isPresent() && program("chromedriver").isPresent()
                    ? ConditionEvaluationResult.enabled("Chromium is installed")
                    : ConditionEvaluationResult.disabled(
                            "not run: Chromium is not installed. On Debian: apt-get install chromium chromium-driver");
        }
    }

    /**
     * Opens a console page and waits until it shows a text. Chromium aborts its requests when this machine gains or
     * loses a network interface, as when another test starts a container. In that case this method reloads the page, as
     * a user would.
     */
    void open(String page, String text) {
        // Add a unique query string to force a reload. Otherwise Chromium would keep the page and only change the part
        // after the hash sign.
        driver.get(site + "/?" + ++loads + "#/" + page);
        for (int load = 1; load < LOADS && !shows(text, LOAD_MAX); load++) {
            driver.navigate().refresh();
        }
        awaitText(text);
    }

    /** Navigates to another console page without reloading, and waits until it shows a text. */
    void follow(String page, String text) {
        run(
                "const title = document.title; location.hash = '/' + arguments[0];"
                        + "while (document.title === title) await new Promise(next => setTimeout(next, 10))",
                page);
        awaitText(text);
    }

    /** Sets the screen width in pixels and the color scheme, and waits until the page has adapted. */
    void screen(int width, boolean dark) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", HEIGHT, "deviceScaleFactor", 1, "mobile", false));
        Map<String, String> scheme = Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light");
        driver.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
        run("for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame)");
    }

    /** Waits until the page has loaded and shown new data. */
    void awaitReload() {
        run("const footer = () => document.querySelector('footer').textContent; const before = footer();"
                + "while (footer() === before) await new Promise(next => setTimeout(next, 50))");
    }

    /** Sends keys to the element that has the focus. */
    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    void awaitText(String text) {
        assertThat(shows(text, PAGE_MAX))
                .as(() -> "'" + text + "' on the page:\n" + text())
                .isTrue();
    }

    private boolean shows(String text, Duration limit) {
        return Boolean.TRUE.equals(driver.executeAsyncScript(AWAIT_TEXT, text, limit.toMillis()));
    }

    String text() {
        return String.valueOf(driver.executeScript("return " + TEXT));
    }

    /** Clicks the first button that shows this text. */
    void click(String button) {
        driver.findElement(By.xpath("//button[normalize-space()='" + button + "']"))
                .click();
    }

    /** Clicks a button in the innermost table row that contains a text. */
    void clickInRow(String text, String button) {
        driver.findElement(By.xpath(
                        "//tr[not(.//tr)][contains(., '" + text + "')]//button[normalize-space()='" + button + "']"))
                .click();
    }

    /** Confirms the change in the dialog, and closes it. */
    void confirm(String button) {
        click(button);
        awaitText("Done.");
        click("Close");
    }

    /** Signs in as operator:secret, and allows changes. */
    void signIn() {
        click("Read-only");
        submitSignIn();
    }

    void submitSignIn() {
        fill("input[type=password]", "secret");
        run("document.querySelector('dialog input[type=checkbox]').click()");
        type("input[type=password]", Keys.ENTER.toString());
        awaitSignIn("Changes enabled");
    }

    /** Waits until the header shows a status, and the page has loaded again with the new credentials. */
    void awaitSignIn(String status) {
        awaitText(status);
        run("while (!document.querySelector('main h1')) await new Promise(next => setTimeout(next, 10))");
    }

    /** Replaces the text of a field. */
    void fill(String field, String value) {
        type(field, Keys.chord(Keys.CONTROL, "a") + Keys.DELETE + value);
    }

    void type(String field, String value) {
        driver.findElement(By.cssSelector(field)).sendKeys(value);
    }

    /** Runs a script in the page and returns its result. */
    Object run(String script, Object... arguments) {
        return driver.executeAsyncScript(
                "const done = arguments[arguments.length - 1]; (async () => {" + script + "})().then(done, done);",
                arguments);
    }

    /** Returns the script errors and content security policy violations since the last call. */
    List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(entry -> entry.getMessage())
                .filter(message -> EXPECTED_ERRORS.stream().noneMatch(message::contains))
                .toList();
    }

    /** Checks the page on a wide and on a narrow screen, in light and in dark mode. */
    void checkOnEachScreen(String name) {
        check(name);
        screen(WIDE, true);
        check(name + "-dark");
        screen(NARROW, true);
        check(name + "-400-dark");
        screen(NARROW, false);
        check(name + "-400");
        screen(WIDE, false);
    }

    /** Saves a screenshot, and checks that no button or value is off screen and that no short path segment wraps. */
    void check(String name) {
        save(IMAGES.resolve("console-" + name + ".png"));
        assertThat(errors()).as(name).isEmpty();
        assertThat(run("const box = (one) => one.getBoundingClientRect();"
                        + "const outside = [...document.querySelectorAll('td, button, figure')].filter(one => box(one).right > innerWidth);"
                        + "const broken = [...document.querySelectorAll('.part')].filter(one => one.textContent.length < 20 && box(one).height > 20);"
                        + "const spilling = [...document.querySelectorAll('td .part')].filter(one => box(one).right > box(one.closest('td')).right + 1);"
                        + "return [...outside, ...broken, ...spilling].map(one => one.textContent).join()"))
                .as(name)
                .isEqualTo("");
    }

    /** Saves a screenshot of the page. */
    void save(Path file) {
        write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    /**
     * Saves a screenshot of the first element that matches a CSS selector.
     *
     * @param margin the space to include around the element, in pixels
     */
    void save(Path file, String element, int margin) {
        WebElement shown = driver.findElement(By.cssSelector(element));
        driver.executeScript("arguments[0].scrollIntoView({block: 'center'})", shown);
        String box = "const {x, y, width, height} = arguments[0].getBoundingClientRect(); return [x, y, width, height]";
        int[] rectangle = ((List<?>) Objects.requireNonNull(driver.executeScript(box, shown)))
                .stream().mapToInt(number -> ((Number) number).intValue()).toArray();
        try {
            BufferedImage page = ImageIO.read(new ByteArrayInputStream(driver.getScreenshotAs(OutputType.BYTES)));
            Rectangle part = new Rectangle(rectangle[0], rectangle[1], rectangle[2], rectangle[3]);
            part.grow(margin, margin);
            part = part.intersection(new Rectangle(page.getWidth(), page.getHeight()));
            ByteArrayOutputStream png = new ByteArrayOutputStream();
            ImageIO.write(page.getSubimage(part.x, part.y, part.width, part.height), "png", png);
            write(file, png.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path file, byte[] picture) {
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, picture);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
