package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.server.ChangingEnsemble;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

/** The dashboard and the alert rules query only series that a server has, and each alert fires when it should. */
@Timeout(180)
@Isolated("A new process briefly inherits every socket, which keeps other tests from reusing their ports.")
class MonitoringFilesTest {
    private static final Path FILES = Path.of("monitoring");
    private static final Path ALERT_TESTS = Path.of("src/test/resources/alerts-test.yml");

    /** Matches a name that is not a function call. Apply it after removing everything that {@link #NO_NAME} matches. */
    private static final Pattern NAME = Pattern.compile("\\b[a-z][a-z_]+\\b(?!\\()");

    private static final Pattern NO_NAME =
            Pattern.compile("\\{[^}]*}|\\[[^]]*]|\\w+ (?:by|on|ignoring) \\([^)]*\\)|\\b(?:or|unless)\\b");

    @Test
    void allSeriesExist(@TempDir Path dir) throws IOException {
        List<String> queries = new ArrayList<>();
        Files.readAllLines(FILES.resolve("alerts.yml")).stream()
                .map(String::trim)
                .filter(line -> line.startsWith("expr: "))
                .forEach(line -> queries.add(line.substring("expr: ".length())));
        new ObjectMapper()
                .readTree(FILES.resolve("dashboard.json").toFile())
                .findValuesAsText("expr")
                .forEach(queries::add);
        assertThat(queries).hasSizeGreaterThan(20);

        Set<String> queried = new TreeSet<>();
        queries.forEach(query -> NAME.matcher(NO_NAME.matcher(query).replaceAll(" "))
                .results()
                .map(MatchResult::group)
                .forEach(queried::add));
        assertThat(queried).contains("baton_ready", "quorum_size").doesNotContain("rate", "by");
        // Only a server with TLS has this series, so SecureEnsembleTest looks for it.
        queried.remove("baton_certificate_expiry_seconds");
        assertThat(series(dir)).containsAll(queried);
    }

    @Test
    void eachAlertHasATestAndAPageInTheRunbook() throws IOException {
        Set<String> alerts = found(Files.readString(FILES.resolve("alerts.yml")), "- alert: (\\w+)");
        assertThat(found(Files.readString(ALERT_TESTS), "alertname=\"(\\w+)")).isEqualTo(alerts);
        assertThat(Files.readString(Path.of("../docs/runbook/README.md"))).contains(alerts);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "monitoring/alerts.yml",
                "../client-bindings/monitoring/applications-alerts.yml",
                "../tools/helm/baton/templates/monitoring.yaml"
            })
    void eachAlertLinksToAnExistingSection(Path rules) throws IOException {
        List<String> parts = List.of(Files.readString(rules).split("- alert: "));
        assertThat(parts).hasSizeGreaterThan(1);
        for (String rule : parts.subList(1, parts.size())) {
            Set<String> urls = found(rule, "runbook_url: (docs/\\S+)");
            assertThat(urls).as("runbook_url of %s", rule).hasSize(1);
            String[] url = urls.iterator().next().split("#", 2);
            String page = Files.readString(Path.of("..", url[0]));
            if (url.length > 1) {
                assertThat(found(page, "(?m)^#+ (.+)"))
                        .map(heading -> heading.toLowerCase(Locale.ROOT).replace(' ', '-'))
                        .contains(url[1]);
            }
        }
    }

    @Test
    @Tag("extended")
    void eachAlertFiresWhenItShould() throws IOException, InterruptedException {
        Process promtool;
        try {
            promtool = new ProcessBuilder("promtool", "test", "rules", ALERT_TESTS.toString())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new TestAbortedException("promtool of Prometheus is not installed", e);
        }
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
        // promtool only warns if it does not find the rules.
        assertThat(output).contains("SUCCESS").doesNotContain("WARNING");
    }

    private static Set<String> found(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(one -> one.group(1))
                .collect(Collectors.toSet());
    }

    private static Set<String> series(Path dir) throws IOException {
        try (ChangingEnsemble ensemble = ChangingEnsemble.withHttp(dir, options -> options)) {
            long leader = ensemble.awaitServing(1, 2, 3);
            Set<String> series = new TreeSet<>();
            HttpCalls.get(ensemble.server(leader).adminPort(), "/metrics")
                    .body()
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .forEach(line -> series.add(line.split("[ {]")[0]));
            return series;
        }
    }
}
