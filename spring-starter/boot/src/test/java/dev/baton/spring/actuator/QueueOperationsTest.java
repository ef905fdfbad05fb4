package dev.baton.spring.actuator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.awaitility.Awaitility.await;

import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.queue.BatonOutboxAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.testing.BatonTest;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.invoke.convert.ConversionServiceParameterValueMapper;
import org.springframework.boot.actuate.endpoint.web.EndpointMediaTypes;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpointDiscoverer;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Does the work of a support desk through the endpoint's operations, with the arguments that a request would carry. */
@BatonTest
@SpringJUnitConfig
@TestPropertySource(properties = {"baton.outbox.enabled=true", "management.endpoints.web.exposure.include=baton"})
class QueueOperationsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String LATER = "2100-01-31T09:00:00Z";

    @Autowired
    private ApplicationContext context;

    @Autowired
    private QueueTemplate queues;

    @Autowired
    private Post post;

    static class Post implements ObservationHandler<Observation.Context> {
        final List<String> sent = new CopyOnWriteArrayList<>();
        final List<String> spans = new CopyOnWriteArrayList<>();
        volatile Optional<String> address = Optional.empty();

        @QueueListener(value = "letters", backoff = "1h")
        void send(String letter) {
            sent.add(letter + " to " + address.orElseThrow());
        }

        @Override
        public boolean supportsContext(Observation.Context observed) {
            return observed.getName().startsWith("baton.queue");
        }

        @Override
        public void onStart(Observation.Context observed) {
            Optional.ofNullable(observed.getHighCardinalityKeyValue("key"))
                    .ifPresent(key -> spans.add(observed.getName() + " " + key.getValue()));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Post.class)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonQueueAutoConfiguration.class,
        BatonOutboxAutoConfiguration.class,
        BatonEndpointAutoConfiguration.class
    })
    static class Application {
        @Bean
        JdbcTransactionManager transactions() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:support;DB_CLOSE_DELAY=-1"));
        }

        /** The endpoint changes tasks without a transaction, which the application's own code then must not. */
        @Bean
        @Lazy
        ReactiveTransactionManager reactiveTransactions() {
            throw new AssertionError("a lazy manager was created");
        }

        @Bean
        JsonMapper mapper() {
            return new JsonMapper();
        }

        @Bean
        ObservationRegistry observations(Post handler) {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(handler);
            return registry;
        }
    }

    /** Posts to {@code kind/action}, with a body of {@code name=value} pairs. */
    private Object post(String path, String... body) {
        Map<String, Object> arguments =
                new HashMap<>(Map.of("kind", path.split("/", 2)[0], "action", path.split("/", 2)[1]));
        for (String field : body) {
            arguments.put(field.split("=", 2)[0], field.split("=", 2)[1]);
        }
        var mapper = new ConversionServiceParameterValueMapper();
        return new WebEndpointDiscoverer(
                        context, mapper, EndpointMediaTypes.DEFAULT, null, null, List.of(), List.of(), List.of())
                .getEndpoints().stream()
                        .flatMap(endpoint -> endpoint.getOperations().stream())
                        .filter(operation ->
                                operation.getRequestPredicate().getPath().equals("baton/{kind}/{action}"))
                        .findFirst()
                        .orElseThrow()
                        .invoke(new InvocationContext(SecurityContext.NONE, arguments));
    }

    private void schedule(String queue, String key, Object payload, Instant time) {
        new TransactionTemplate(context.getBean(JdbcTransactionManager.class))
                .executeWithoutResult(transaction -> queues.schedule(queue, key, payload, time));
    }

    @SuppressWarnings("unchecked")
    private Map<String, Object> call(String path, String... body) {
        return (Map<String, Object>) post(path, body);
    }

    @Test
    void aTaskIsFoundRunSeenToFailAtItsLineAndRetried() {
        String queue = "queue=letters";
        String key = "key=customer/42";
        schedule("letters", "customer/42", "reminder", Instant.parse(LATER));
        assertThat(call("tasks/find", queue, key).get("task"))
                .asInstanceOf(MAP)
                .containsAllEntriesOf(Map.of("key", "customer/42", "dueAt", LATER, "payload", "reminder"));

        assertThat(call("tasks/run", queue, key)).containsEntry("accepted", true);
        await().atMost(PATIENCE).until(() -> call("queues/status", queue).containsKey("failingSince"));
        assertThat(call("tasks/find", queue, key)).containsEntry("found", false);
        assertThat(call("queues/retrying", queue).toString())
                .contains("customer/42", "NoSuchElementException", "Post.send(QueueOperationsTest.java:");

        assertThat(call("queues/pause", queue)).containsEntry("accepted", true);
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        context.getBean("batonQueueMetrics", MeterBinder.class).bindTo(meters);
        await().atMost(PATIENCE).until(() -> gauge(meters, "paused") == 1 && gauge(meters, "failing.age") > 0);
        post.address = Optional.of("Main Street");
        assertThat(call("queues/retry-now", queue)).containsEntry("count", 1);
        queues.deliverDue(PATIENCE);
        assertThat(post.sent).isEmpty();

        call("queues/resume", queue);
        queues.deliverDue(PATIENCE);
        assertThat(post.sent).containsExactly("reminder to Main Street");
        assertThat(post.spans).contains("baton.queue.put customer/42", "baton.queue.process customer/42");
    }

    private static double gauge(SimpleMeterRegistry meters, String name) {
        return meters.get("baton.queue." + name)
                .tag("queue", "/queues/letters")
                .gauge()
                .value();
    }

    @Test
    void tasksAreScheduledCountedListedAndCancelled() {
        String queue = "queue=/elsewhere/notes";
        assertThat(call("tasks/schedule-if-absent", queue, "key=a", "payload={}", "dueAt=" + LATER))
                .containsEntry("accepted", true);
        schedule("/elsewhere/notes", "b", new byte[] {-1}, Instant.parse(LATER).plusSeconds(1));
        assertThat(context.getBean(BatonEndpoint.class).count("tasks").toString())
                .contains("/elsewhere/notes=2");

        Map<String, Object> first = call("tasks/list", queue, "prefix=", "limit=1");
        assertThat(call("tasks/list", queue, "prefix=", "after=" + first.get("next"))
                        .toString())
                .contains("key=b", "payloadBase64=/w==")
                .doesNotContain("key=a", "next");
        assertThat(call("tasks/list", queue, "until=" + LATER).get("tasks"))
                .asInstanceOf(LIST)
                .hasSize(1);
        assertThat(queues.findTask("/elsewhere/notes", "a", Map.class)
                        .orElseThrow()
                        .payload()
                        .isEmpty())
                .isTrue();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> queues.findTask("/elsewhere/notes", "b", Integer.class))
                .withMessageContainingAll("'b'", "/elsewhere/notes");

        assertThat(call("tasks/cancel", queue, "key=a")).containsEntry("accepted", true);
        assertThat(call("tasks/cancel", queue, "key=a")).containsEntry("accepted", false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "cancel"})
    void aVersionSparesATaskThatHasChangedSinceItWasShown(String action) {
        Instant later = Instant.parse(LATER);
        schedule("shown", action, new byte[] {-1}, later);
        String shown = versionOf(action);

        schedule("shown", action, new byte[] {-2}, later);
        assertThat(change(action, shown)).containsEntry("accepted", false);
        schedule("shown", action, new byte[] {-1}, later.plusNanos(1));
        assertThat(change(action, shown)).containsEntry("accepted", false);

        assertThat(change(action, versionOf(action))).containsEntry("accepted", true);
        queues.deliverDue(PATIENCE);
        assertThat(queues.findTask("shown", action, byte[].class)).isEmpty();
    }

    private String versionOf(String key) {
        return (String)
                ((Map<?, ?>) call("tasks/find", "queue=shown", "key=" + key).get("task")).get("version");
    }

    private Map<String, Object> change(String action, String version) {
        return call("tasks/" + action, "queue=shown", "key=" + action, "version=" + version);
    }

    @ParameterizedTest
    @CsvSource({
        "tasks/find, queue=letters, no key",
        "tasks/find, key=a, queue",
        "tasks/find, queue=a//b key=a, a//b",
        "tasks/list, queue=letters limit=0, limit",
        "tasks/list, queue=letters from=tomorrow, 2030-01-31",
        "tasks/list, queue=letters prefix=a until=" + LATER + ", either",
        "tasks/delete, queue=letters, cancel",
        "queues/pause, queue=leters, /queues/letters",
        "queues/status, queue=leters, /queues/letters",
        "queues/retry-now, queue=letters key=a, takes no key",
        "tasks/list, queue=letters key=a, prefix",
        "locks/pause, queue=letters, tasks or queues"
    })
    void aBadRequestNamesWhatIsWrong(String path, String body, String hint) {
        WebEndpointResponse<?> response = (WebEndpointResponse<?>) post(path, body.split(" "));
        assertThat(response.getStatus()).isEqualTo(400);
        assertThat(response.getBody()).asString().contains(hint);

        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        context.getBean("batonQueueMetrics", MeterBinder.class).bindTo(meters);
        assertThat(meters.find("baton.queue.depth")
                        .tag("queue", "/queues/leters")
                        .gauge())
                .isNull();
    }

    @Test
    void aTestCannotWaitForTasksThatItHasNotCommitted(@Autowired JdbcTransactionManager manager) {
        new TransactionTemplate(manager)
                .executeWithoutResult(transaction -> assertThatIllegalStateException()
                        .isThrownBy(queues::deliverDue)
                        .withMessageContaining("@Transactional"));
    }
}
