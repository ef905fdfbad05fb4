package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import tools.jackson.databind.json.JsonMapper;

/** Tests which shapes of classes a put refuses, and that all others are stored just as the mapper writes them. */
@SuppressWarnings({"UnusedVariable", "UnusedMethod", "FieldCanBeFinal", "FieldCanBeStatic"}) // Jackson uses them
class PayloadShapesTest {
    static List<Object> mappers() {
        return List.of(
                new ObjectMapper(),
                new ObjectMapper() {}.enable(SerializationFeature.INDENT_OUTPUT),
                new JsonMapper(),
                JsonMapper.builder()
                        .enable(tools.jackson.databind.SerializationFeature.INDENT_OUTPUT)
                        .build());
    }

    private static byte[] encode(Object mapper, Object payload) {
        return new PayloadCodecs(new StaticListableBeanFactory(Map.of("mapper", mapper))).encode(payload);
    }

    record Parcel(long id, Object content) {}

    static final class Flat {
        @JsonUnwrapped
        public Fluent content = new Fluent();
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    static class NoGetters {
        private String order = "A-7";
    }

    static final class Inherited extends NoGetters {}

    /** Lombok's {@code @Accessors(fluent = true)}. */
    static class Fluent {
        private boolean urgent = true;
        private String order = "A-7";

        public String order() {
            return order;
        }

        public boolean isValid() {
            return !order.isEmpty();
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    static final class WithTypeId extends Fluent {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    static final class Wrapped extends NoGetters {}

    @ParameterizedTest
    @MethodSource("mappers")
    void anObjectThatWouldLoseItsDataIsRefusedAtAnyDepth(Object mapper) {
        for (Object empty : List.of(new NoGetters(), new Inherited(), new Fluent(), new WithTypeId(), new Wrapped())) {
            for (Object payload : List.of(
                    empty, new Parcel(1, empty), new Object[] {empty}, Map.of("k", List.of(new Parcel(1, empty))))) {
                assertThatIllegalArgumentException()
                        .as("%s in %s", empty, payload)
                        .isThrownBy(() -> encode(mapper, payload))
                        .withMessageContainingAll(empty.getClass().getName(), "its field order", "add getters");
            }
        }
        assertThatIllegalArgumentException().isThrownBy(() -> encode(mapper, new Flat()));
    }

    static final class Bean {
        private final String cache = "x";

        public String getOrder() {
            return "A-7";
        }

        public boolean isValid() {
            return true;
        }
    }

    static final class Switch {
        private final String cache = "x";
        private boolean enabled = true;

        public boolean isEnabled() {
            return enabled;
        }
    }

    /** Lombok and Kotlin name the getter of such a field like the field. */
    static final class Prefixed {
        private final String cache = "x";
        private final boolean isEnabled = true;

        public boolean isEnabled() {
            return isEnabled;
        }
    }

    static final class Renamed {
        private final boolean state = true;

        public boolean isEnabled() {
            return state;
        }
    }

    static final class Bits {
        private int bits = 1;

        public boolean isUrgent() {
            return bits == 1;
        }

        public void setUrgent(boolean urgent) {
            bits = urgent ? 1 : 0;
        }
    }

    static final class Created {
        private final String state;

        @JsonCreator
        Created(@JsonProperty("open") boolean open) {
            state = open ? "open" : "closed";
        }

        public boolean isOpen() {
            return state.equals("open");
        }
    }

    @JsonAutoDetect(fieldVisibility = Visibility.ANY)
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    static final class Defaults {
        private int size = 10;
    }

    @JsonIgnoreProperties("named")
    static final class Ignored {
        private static final String CONSTANT = "x";
        private final transient String cache = "x";
        private final String named = "x";
        private final String byGetter = "x";
        private final List<String> none = List.of();

        @JsonIgnore
        private final String annotated = "x";

        @JsonIgnore
        public String getByGetter() {
            return byGetter;
        }
    }

    static final class Holder {
        @JsonIgnore
        public NoGetters skipped = new NoGetters();

        @JsonRawValue
        public String raw = "{}";
    }

    static final class Extensible {
        private final Map<String, Object> extra = Map.of("a", true);

        @JsonAnyGetter
        Map<String, Object> extra() {
            return extra;
        }
    }

    static final class Id {
        private final String text = "A-7";

        @JsonValue
        String text() {
            return text;
        }
    }

    @com.fasterxml.jackson.databind.annotation.JsonSerialize(using = Writer2.class)
    @tools.jackson.databind.annotation.JsonSerialize(using = Writer3.class)
    static final class Custom extends NoGetters {}

    static final class WithCustomProperty {
        @com.fasterxml.jackson.databind.annotation.JsonSerialize(using = Writer2.class)
        @tools.jackson.databind.annotation.JsonSerialize(using = Writer3.class)
        public NoGetters content = new NoGetters();
    }

    static final class Writer2 extends com.fasterxml.jackson.databind.JsonSerializer<NoGetters> {
        @Override
        public void serialize(
                NoGetters value,
                com.fasterxml.jackson.core.JsonGenerator out,
                com.fasterxml.jackson.databind.SerializerProvider context)
                throws IOException {
            out.writeStartObject(value);
            out.writeObjectField("id", new Parcel(1, value.order));
            out.writeEndObject();
        }
    }

    static final class Writer3 extends tools.jackson.databind.ValueSerializer<NoGetters> {
        @Override
        public void serialize(
                NoGetters value,
                tools.jackson.core.JsonGenerator out,
                tools.jackson.databind.SerializationContext context) {
            out.writeStartObject(value)
                    .writePOJOProperty("id", new Parcel(1, value.order))
                    .writeEndObject();
        }
    }

    /** Has a reference to the test. */
    @SuppressWarnings("ClassCanBeStatic")
    final class Inner {
        public boolean isInTest() {
            return PayloadShapesTest.this.toString() != null;
        }
    }

    record Flags(boolean urgent) {}

    @ParameterizedTest
    @MethodSource("mappers")
    @SuppressWarnings("JavaUtilDate") // Jackson 2 needs a module for java.time
    void anyOtherObjectIsStoredAsTheMapperWritesIt(Object mapper) throws IOException {
        for (Object correct : List.of(
                new Bean(),
                new Switch(),
                new Prefixed(),
                new Renamed(),
                new Bits(),
                new Created(true),
                new Defaults(),
                new Ignored(),
                new Holder(),
                new Extensible(),
                new Id(),
                new Custom(),
                new WithCustomProperty(),
                new Inner(),
                new Flags(true),
                TimeUnit.DAYS,
                new HashMap<>(),
                new TreeMap<>(Map.of("on", true)),
                Map.entry("on", true),
                List.of(UUID.randomUUID(), URI.create("a:b"), new Date(0), BigDecimal.TEN, "é\uD83D\uDE00"),
                new ObjectMapper().createObjectNode(),
                new IllegalStateException("x").getStackTrace()[0])) {
            for (Object payload : List.of(correct, new Parcel(1, correct))) {
                byte[] expected = mapper instanceof JsonMapper third
                        ? third.writeValueAsBytes(payload)
                        : ((ObjectMapper) mapper).writeValueAsBytes(payload);
                assertThat(encode(mapper, payload)).as("%s", payload).isEqualTo(expected);
            }
        }
    }
}
