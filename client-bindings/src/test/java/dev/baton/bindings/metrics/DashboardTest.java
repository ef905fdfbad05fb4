package dev.baton.bindings.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.client.BatonClient;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the application dashboard queries only series, labels and label values that Prometheus receives. */
class DashboardTest {
    /** Prometheus adds these labels itself. */
    private static final List<String> TARGET_LABELS = List.of("job", "instance");

    @Test
    void allSeriesExist() throws IOException {
        List<String> scraped = scrape();
        List<JsonNode> targets = new ObjectMapper()
                .readTree(new File("monitoring/applications-dashboard.json"))
                .findParents("expr");
        assertThat(targets).hasSizeGreaterThan(5);
        for (JsonNode target : targets) {
            String query = target.get("expr").asText();
            List<String> names = found(query, "(\\w+)\\{");
            assertThat(names).as(query).isNotEmpty();
            for (String name : names) {
                List<String> series = scraped.stream()
                        .filter(line -> line.startsWith(name + "{"))
                        .toList();
                assertThat(series).as(name).isNotEmpty();
                checkLabels(query, target.get("legendFormat").asText(), String.join("\n", series));
            }
        }
    }

    private static void checkLabels(String query, String legend, String series) {
        for (String matcher : found(query, "(\\w+!?=\"\\w+\")")) {
            assertThat(series).as(query).contains(matcher.replace("!=", "="));
        }
        List<String> groups = List.of(found(query, "by \\(([^)]*)\\)").get(0).split(", "));
        assertThat(found(legend, "\\{\\{(\\w+)}}")).as(query).isEqualTo(groups);
        groups.stream()
                .filter(label -> !TARGET_LABELS.contains(label))
                .forEach(label -> assertThat(series).as(query).contains(label + "=\""));
    }

    private static List<String> scrape() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        // No server is needed to register the metrics.
        try (BatonClient client = BatonClient.connect("127.0.0.1:1")) {
            new ConnectionMetrics(client, "main").bindTo(registry);
            new LockMetrics(registry, "ledgers");
            new LeaderMetrics(registry, "billing");
            return registry.scrape().lines().toList();
        }
    }

    private static List<String> found(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(one -> one.group(1))
                .toList();
    }
}
