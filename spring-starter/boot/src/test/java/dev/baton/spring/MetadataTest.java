package dev.baton.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.spring.autoconfigure.BatonProperties;
import dev.baton.spring.config.BatonConfigProperties;
import dev.baton.spring.discovery.BatonDiscoveryProperties;
import dev.baton.spring.embedded.BatonEmbeddedProperties;
import dev.baton.spring.fence.BatonFenceProperties;
import dev.baton.spring.job.BatonJobProperties;
import dev.baton.spring.leader.BatonElectionProperties;
import dev.baton.spring.lock.BatonLockProperties;
import dev.baton.spring.queue.BatonListenerProperties;
import dev.baton.spring.queue.BatonOutboxProperties;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/**
 * Checks the configuration metadata that IDEs display. Each property must have a description, accept a value and retain
 * it.
 */
class MetadataTest {
    /** Maps each property to a value that differs from its default. */
    private static final Map<String, String> VALUES = Map.ofEntries(
            Map.entry("baton.connect-string", "zk1:1,zk2:2/shop"),
            Map.entry("baton.session-timeout", "7s"),
            Map.entry("baton.connect-timeout", "6s"),
            Map.entry("baton.operation-timeout", "4s"),
            Map.entry("baton.close-timeout", "3s"),
            Map.entry("baton.backoff.min", "70ms"),
            Map.entry("baton.backoff.max", "9s"),
            Map.entry("baton.max-in-flight", "17"),
            Map.entry("baton.overload-policy", "await"),
            Map.entry("baton.max-frame-size", "2MB"),
            Map.entry("baton.read-only-allowed", "true"),
            Map.entry("baton.shuffle-servers", "false"),
            Map.entry("baton.auth", "a list; see below"),
            Map.entry("baton.sasl.username", "orders"),
            Map.entry("baton.sasl.password", "secret"),
            Map.entry("baton.sasl.kerberos.principal", "orders@EXAMPLE.COM"),
            Map.entry("baton.sasl.kerberos.keytab", "orders.keytab"),
            Map.entry("baton.sasl.kerberos.ticket-cache", "true"),
            Map.entry("baton.acl", "auth::cdrwa"),
            Map.entry("baton.scope", "shop"),
            Map.entry("baton.election.first-result-timeout", "7s"),
            Map.entry("baton.config.name", "shop"),
            Map.entry("baton.ssl.enabled", "true"),
            Map.entry("baton.ssl.bundle", "shop"),
            Map.entry("baton.ssl.verify-hostname", "false"),
            Map.entry("baton.startup", "wait"),
            Map.entry("baton.startup-timeout", "77s"),
            Map.entry("baton.config.enabled", "false"),
            Map.entry("baton.config.root", "/elsewhere"),
            Map.entry("baton.config.default-context", "all"),
            Map.entry("baton.config.profile-separator", "-"),
            Map.entry("baton.config.read-timeout", "7s"),
            Map.entry("baton.config.refresh-pause", "2s"),
            Map.entry("baton.config.last-known-dir", "copies"),
            Map.entry("baton.config.instance-id", "pod-7"),
            Map.entry("baton.discovery.root", "/elsewhere"),
            Map.entry("baton.discovery.register", "false"),
            Map.entry("baton.discovery.service-name", "orders"),
            Map.entry("baton.discovery.instance-id", "orders-7"),
            Map.entry("baton.discovery.address", "10.0.0.7"),
            Map.entry("baton.discovery.port", "8080"),
            Map.entry("baton.discovery.zone", "eu-1a"),
            Map.entry("baton.config.watch", "false"),
            Map.entry("baton.discovery.initial-status", "OUT_OF_SERVICE"),
            Map.entry("baton.discovery.order", "5"),
            Map.entry("baton.discovery.weight", "50"),
            Map.entry("baton.discovery.metadata", "a map; see below"),
            Map.entry("baton.discovery.drain-time", "9s"),
            Map.entry("baton.discovery.read-timeout", "7s"),
            Map.entry("baton.discovery.last-known-dir", "copies"),
            Map.entry("baton.embedded.enabled", "true"),
            Map.entry("baton.embedded.port", "2181"),
            Map.entry("baton.embedded.data-dir", "data"),
            Map.entry("baton.fence.enabled", "true"),
            Map.entry("baton.fence.end-sessions", "false"),
            Map.entry("baton.fence.initialize-schema", "always"),
            Map.entry("baton.fence.table-name", "fences"),
            Map.entry("baton.fence.timeout", "7s"),
            Map.entry("baton.fence.retention", "7m"),
            Map.entry("baton.fence.transaction-managers", "orders"),
            Map.entry("baton.outbox.enabled", "true"),
            Map.entry("baton.outbox.clock", "testClock"),
            Map.entry("baton.outbox.initialize-schema", "always"),
            Map.entry("baton.outbox.table-name", "outbox"),
            Map.entry("baton.outbox.poll-interval", "7s"),
            Map.entry("baton.outbox.transaction-manager", "orders"),
            Map.entry("baton.outbox.mark-embedded-rows", "false"),
            Map.entry("baton.election.root", "/leaders"),
            Map.entry("baton.election.layout", "selector"),
            Map.entry("baton.lock.registry-enabled", "true"),
            Map.entry("baton.lock.key-mapping", "verbatim"),
            Map.entry("baton.lock.layout", "kazoo"),
            Map.entry("baton.lock.root", "/elsewhere"));

    /** Properties that are read only by conditions. The auto-configuration tests cover them. */
    private static final List<String> SWITCHES = List.of(
            "baton.enabled",
            "baton.discovery.enabled",
            "baton.jobs.concurrency",
            "baton.jobs.enabled",
            "baton.metrics.detailed",
            "baton.tracing.enabled",
            "baton.listeners.enabled",
            "management.endpoint.baton.access",
            "management.endpoint.baton.cache.time-to-live",
            "management.health.baton.enabled");

    /** The properties records by prefix. */
    private static final Map<String, Class<?>> RECORDS = Map.of(
            "baton", BatonProperties.class,
            "baton.config", BatonConfigProperties.class,
            "baton.discovery", BatonDiscoveryProperties.class,
            "baton.election", BatonElectionProperties.class,
            "baton.embedded", BatonEmbeddedProperties.class,
            "baton.fence", BatonFenceProperties.class,
            "baton.jobs", BatonJobProperties.class,
            "baton.listeners", BatonListenerProperties.class,
            "baton.outbox", BatonOutboxProperties.class,
            "baton.lock", BatonLockProperties.class);

    /** Properties with several values. */
    private static final List<String> COLLECTIONS = List.of("baton.auth", "baton.discovery.metadata");

    @Test
    void thisTestCoversEachProperty() throws IOException {
        TreeSet<String> expected = new TreeSet<>(VALUES.keySet());
        expected.addAll(SWITCHES);
        assertThat(new TreeSet<>(properties().keySet())).isEqualTo(expected);
    }

    @Test
    void everyPropertyIsDescribed() throws IOException {
        properties().forEach((name, property) -> {
            assertThat(property.path("type").asText()).as("type of " + name).isNotBlank();
            assertThat(property.path("description").asText())
                    .as("description of " + name)
                    .hasSizeGreaterThan(20)
                    .endsWith(".");
        });
    }

    @Test
    void everyPropertyBinds() throws IOException {
        for (String name : properties().keySet()) {
            if (!SWITCHES.contains(name) && !COLLECTIONS.contains(name)) {
                Object bound = value(name, Map.of(name, VALUES.get(name)));
                assertThat(bound).as(name).isNotNull().isNotEqualTo(value(name, Map.of()));
            }
        }
    }

    @Test
    void credentialsBind() {
        Binder binder = binder(Map.of("baton.auth[0].scheme", "ip", "baton.auth[0].credentials", "x"));
        assertThat(binder.bind("baton", BatonProperties.class).get().auth())
                .containsExactly(new BatonProperties.Auth("ip", "x"));
    }

    @Test
    void metadataOfAnInstanceBinds() {
        Binder binder = binder(Map.of("baton.discovery.metadata.team", "blue"));
        assertThat(binder.bind("baton.discovery", BatonDiscoveryProperties.class)
                        .get()
                        .metadata())
                .isEqualTo(Map.of("team", "blue"));
    }

    /** The default in the metadata must be the value of an unset property. */
    @Test
    void documentedDefaultsApply() throws IOException {
        properties().forEach((name, property) -> {
            JsonNode said = property.get("defaultValue");
            if (said != null && !SWITCHES.contains(name)) {
                assertThat(value(name, Map.of(name, said.asText()))).as(name).isEqualTo(value(name, Map.of()));
            }
        });
    }

    private static Binder binder(Map<String, String> values) {
        return new Binder(new MapConfigurationPropertySource(values));
    }

    /** Binds the given properties, and reads the value of one by following the accessors that its name implies. */
    private static Object value(String name, Map<String, String> given) {
        String prefix = RECORDS.keySet().stream()
                .filter(candidate -> name.startsWith(candidate + "."))
                .max(Comparator.comparingInt(String::length))
                .orElseThrow();
        Object value = binder(given).bindOrCreate(prefix, RECORDS.get(prefix));
        for (String part : name.substring(prefix.length() + 1).split("\\.")) {
            value = component(value, part);
        }
        return value;
    }

    private static Object component(Object record, String part) {
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            if (component.getName().equalsIgnoreCase(part.replace("-", ""))) {
                try {
                    return component.getAccessor().invoke(record);
                } catch (ReflectiveOperationException e) {
                    throw new AssertionError(e);
                }
            }
        }
        throw new AssertionError(record.getClass() + " has no " + part);
    }

    private static Map<String, JsonNode> properties() throws IOException {
        try (InputStream in =
                BatonProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            assertThat(in).as("the generated metadata").isNotNull();
            Map<String, JsonNode> byName = new LinkedHashMap<>();
            for (JsonNode property : new ObjectMapper().readTree(in).get("properties")) {
                byName.put(property.get("name").asText(), property);
            }
            return byName;
        }
    }
}
