package dev.baton.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.bindings.metrics.JobMetrics;
import dev.baton.bindings.metrics.LockMetrics;
import dev.baton.bindings.metrics.OutboxMetrics;
import dev.baton.bindings.metrics.QueueMetrics;
import dev.baton.bindings.metrics.RequestMetrics;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.config.BatonConfigAutoConfiguration;
import dev.baton.spring.metrics.BatonClientMetrics;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Checks that the reference page lists all properties, meters and tested versions. */
class SpringPageTest {
    private static final Path PAGE = Path.of("..", "..", "docs", "reference", "spring-boot.md");
    private static final Path VERSIONS = Path.of("..", "versions");

    @Test
    void listsEveryProperty() throws IOException {
        Map<String, JsonNode> sorted = new TreeMap<>();
        try (InputStream in = resource("/META-INF/spring-configuration-metadata.json")) {
            for (JsonNode property : new ObjectMapper().readTree(in).get("properties")) {
                sorted.put(property.get("name").asText(), property);
            }
        }
        StringBuilder table = new StringBuilder("\n| Property | Default | Description |\n|---|---|---|\n");
        sorted.forEach((name, property) -> {
            String value = property.path("defaultValue").asText();
            table.append("| `").append(name).append("` | ");
            table.append(value.isEmpty() ? "" : "`" + value + "`").append(" | ");
            table.append(property.path("description").asText()).append(" |\n");
        });
        holds("properties", table);
    }

    @Test
    void listsEveryMeter() throws IOException {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        Map<String, Meter> sorted = new TreeMap<>();
        try (BatonClient client =
                BatonClient.connect(ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100)))) {
            new BatonClientMetrics(Map.of("x", client)).bindTo(registry);
            new RequestMetrics(registry, "x").onEnd("getData", "/x", 1, null);
            new LockMetrics(registry, "x");
            new QueueMetrics(WorkQueue.on(client, "/x", DataCodec.bytes()), "x").bindTo(registry);
            new JobMetrics("/x", Optional::empty).bindTo(registry);
            new OutboxMetrics("x", Optional::empty).bindTo(registry);
            new ApplicationContextRunner()
                    .withSystemProperties("spring.aot.processing=true") // creates the beans without an import
                    .withConfiguration(AutoConfigurations.of(BatonConfigAutoConfiguration.class))
                    .withBean(BatonClient.class, () -> client, bean -> bean.setDestroyMethodName(""))
                    .run(context -> context.getBean("batonConfigMetrics", MeterBinder.class)
                            .bindTo(registry));
            registry.forEachMeter(meter -> sorted.put(meter.getId().getName(), meter));
        }
        StringBuilder table = new StringBuilder("\n| Meter | Tags | Description |\n|---|---|---|\n");
        sorted.forEach((name, meter) -> {
            table.append("| `").append(name).append("` | ");
            table.append(String.join(
                    ", ",
                    meter.getId().getTags().stream()
                            .map(tag -> "`" + tag.getKey() + "`")
                            .toList()));
            table.append(" | ").append(meter.getId().getDescription()).append(" |\n");
        });
        holds("meters", table);
    }

    /**
     * Each row of the page's table of Spring Boot versions must have a module that starts an application with that
     * version.
     */
    @Test
    void listsEveryTestedVersion() throws IOException {
        StringBuilder table = new StringBuilder("\n| Spring Boot | Spring Cloud | Artifact |\n|---|---|---|\n");
        List<Path> modules = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(VERSIONS, "boot-*")) {
            found.forEach(modules::add);
        }
        Collections.sort(modules);
        for (Path module : modules) {
            String pom = Files.readString(module.resolve("pom.xml"));
            table.append("| ").append(property(pom, "spring-boot.version", ""));
            table.append(" | ").append(property(pom, "spring-cloud.version", ""));
            table.append(" | `").append(property(pom, "baton.starter", "baton-spring-boot-starter"));
            table.append("` |\n");
        }
        holds("versions", table);
    }

    private static String property(String pom, String name, String byDefault) {
        Matcher value = Pattern.compile("<" + name + ">(.*)</" + name + ">").matcher(pom);
        return value.find() ? value.group(1) : byDefault;
    }

    private static InputStream resource(String name) {
        InputStream in = SpringPageTest.class.getResourceAsStream(name);
        assertThat(in).as(name).isNotNull();
        return in;
    }

    private static void holds(String part, CharSequence table) throws IOException {
        String mark = "<!-- " + part + ": generated by SpringPageTest, run with -Dbaton.regenerate=true -->\n";
        String page = Files.readString(PAGE);
        int begin = page.indexOf(mark) + mark.length();
        int end = page.indexOf("<!-- end of " + part + " -->");
        assertThat(begin).isGreaterThan(mark.length());
        assertThat(end).isGreaterThanOrEqualTo(begin);
        if (Boolean.getBoolean("baton.regenerate")) {
            Files.writeString(PAGE, page.substring(0, begin) + table + "\n" + page.substring(end));
            return;
        }
        assertThat(page.substring(begin, end)).isEqualTo(table + "\n");
    }
}
