package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.json.JsonMapper;

/** Tests that startup refuses a listener if, and only if, the mapper could never create its payload. */
@SuppressWarnings({"UnusedVariable", "UnusedMethod"}) // Jackson and the listeners' post-processor use them
class ListenerPayloadTest {
    static List<Object> mappers() {
        return List.of(new ObjectMapper(), new JsonMapper());
    }

    private static ApplicationContextRunner application(Object mapper, Class<?> listener) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(BatonQueueAutoConfiguration.class))
                .withInitializer(context -> context.getBeanFactory().registerSingleton("mapper", mapper))
                .withBean(listener);
    }

    interface Order {}

    /** Lombok's {@code @Value @Builder}. */
    static class Built implements Order {
        Built(String id, int quantity) {}

        public String getId() {
            return "A-7";
        }
    }

    static class OfBuilt {
        @QueueListener("q")
        void on(Built payload) {}
    }

    static class OfItems {
        @QueueListener("q")
        void on(WorkItem<List<Built[]>> item) {}
    }

    static class OfInterface {
        @QueueListener("q")
        void on(Order payload) {}
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void aPayloadThatCouldOnlyBecomeADeadLetterIsRefused(Object mapper) {
        Map.of(OfBuilt.class, Built.class, OfItems.class, Built.class, OfInterface.class, Order.class)
                .forEach((listener, payload) -> application(mapper, listener)
                        .run(context -> assertThat(context)
                                .getFailure()
                                .hasMessageContainingAll(listener.getName() + ".on", payload.getName())
                                .isInstanceOfSatisfying(
                                        BatonConfigurationException.class,
                                        refusal -> assertThat(refusal.action()).contains("@JsonCreator"))));
    }

    /** Also shows that the check creates no instance, because a validation can log or count its failures. */
    record Strict(String id, int quantity) {
        Strict {
            fail();
        }
    }

    private static void fail() {
        throw new LinkageError("the check has run the application's code");
    }

    static final class WithCreator {
        @JsonCreator
        WithCreator(@JsonProperty(value = "id", required = true) String id) {}
    }

    @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Builder.class)
    @tools.jackson.databind.annotation.JsonDeserialize(builder = Builder.class)
    static final class Jacksonized extends Built {
        private Jacksonized(String id, int quantity) {
            super(id, quantity);
        }
    }

    static final class Builder {
        Jacksonized build() {
            return new Jacksonized("A-7", 1);
        }
    }

    static final class Amount {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Amount(BigDecimal value) {}
    }

    static final class Id {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Id(String text) {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Command.class)
    @JsonSubTypes(@JsonSubTypes.Type(Stop.class))
    interface Command {}

    static final class Stop implements Command {}

    record Envelope<T>(T content) {}

    static class OfCorrectTypes {
        @QueueListener("record")
        void on(Strict payload) {}

        @QueueListener("creator")
        void on(WithCreator payload) {}

        @QueueListener("builder")
        void on(Jacksonized payload) {}

        @QueueListener("number")
        void on(Amount payload) {}

        @QueueListener("text")
        void on(Id payload) {}

        @QueueListener("polymorphic")
        void on(Command payload) {}

        @QueueListener("subtype")
        void on(Stop payload) {}

        @QueueListener("generic")
        void on(Envelope<Id> payload) {}

        @QueueListener("list")
        void on(List<Command> payload) {}

        @QueueListener("map")
        void on(Map<String, ?> payload) {}

        @QueueListener("enum")
        void on(TimeUnit payload) {}

        @QueueListener("uuid")
        void on(UUID payload) {}

        @QueueListener("primitive")
        void on(long payload) {}

        @QueueListener("primitives")
        void on(int[] payload) {}

        @QueueListener("abstract")
        void on(Number payload) {}

        @QueueListener("serializable")
        void on(Serializable payload) {}

        @QueueListener("characters")
        void on(CharSequence payload) {}

        @QueueListener("object")
        void on(Object payload) {}
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void anyOtherPayloadIsAccepted(Object mapper) {
        application(mapper, OfCorrectTypes.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    record PlainOrder() implements Order {}

    @Test
    void theMappersOwnWaysToCreateAPayloadCount() {
        ObjectMapper mapping = new ObjectMapper()
                .registerModule(new SimpleModule().addAbstractTypeMapping(Order.class, PlainOrder.class));
        application(mapping, OfInterface.class)
                .run(context -> assertThat(context).hasNotFailed());

        ObjectMapper handling = new ObjectMapper().addHandler(new DeserializationProblemHandler() {
            @Override
            public Object handleMissingInstantiator(
                    DeserializationContext context,
                    Class<?> type,
                    ValueInstantiator creators,
                    com.fasterxml.jackson.core.JsonParser parser,
                    String message) {
                return new Built("A-7", 1);
            }
        });
        application(handling, OfBuilt.class).run(context -> assertThat(context).hasNotFailed());
    }
}
