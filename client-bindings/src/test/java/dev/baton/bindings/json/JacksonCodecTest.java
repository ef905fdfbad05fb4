package dev.baton.bindings.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.client.DataCodec;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Tests that the codecs for both Jackson versions behave alike. */
@ParameterizedClass
@ValueSource(ints = {2, 3})
class JacksonCodecTest {
    private static final ObjectMapper MAPPER_2 = new ObjectMapper();

    /** A Jackson 3 mapper, configured with the two Jackson 2 defaults that matter here. */
    private static final JsonMapper MAPPER_3 = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    @Parameter
    int version;

    private <T> DataCodec<T> codec(Class<T> type) {
        return version == 2 ? JacksonCodec.of(MAPPER_2, type) : Jackson3Codec.of(MAPPER_3, type);
    }

    private <T> DataCodec<T> codec(TypeReference<T> type2, tools.jackson.core.type.TypeReference<T> type3) {
        return version == 2 ? JacksonCodec.of(MAPPER_2, type2) : Jackson3Codec.of(MAPPER_3, type3);
    }

    record Order(String id, int amount) {}

    @Test
    void valuesComeBack() {
        DataCodec<Order> codec = codec(Order.class);
        byte[] json = codec.encode(new Order("a", 7));
        assertThat(new String(json, StandardCharsets.UTF_8)).isEqualTo("{\"id\":\"a\",\"amount\":7}");
        assertThat(codec.decode(json)).isEqualTo(new Order("a", 7));
    }

    @Test
    void typesMayHaveArguments() {
        DataCodec<List<Order>> codec =
                codec(new TypeReference<List<Order>>() {}, new tools.jackson.core.type.TypeReference<List<Order>>() {});
        List<Order> orders = List.of(new Order("a", 1), new Order("b", 2));
        assertThat(codec.decode(codec.encode(orders))).isEqualTo(orders);
    }

    @Test
    void compressedValuesComeBackAndPlainOnesCanStillBeRead() {
        DataCodec<Order> plain = codec(Order.class);
        DataCodec<Order> compressed = plain.compressed(1 << 20);
        Order large = new Order("x".repeat(10_000), 1);
        assertThat(compressed.encode(large)).hasSizeLessThan(500);
        assertThat(compressed.decode(compressed.encode(large))).isEqualTo(large);
        assertThat(compressed.decode(plain.encode(large))).isEqualTo(large);
    }

    record Broken(String id) {
        @Override
        public String id() {
            throw new IllegalStateException("no id");
        }
    }

    @Test
    void aValueThatCannotBeWrittenIsAnInvalidArgument() {
        assertThatThrownBy(() -> codec(Broken.class).encode(new Broken("a")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Broken");
    }

    static final class Reminder {
        final String order = "A-7";
    }

    record Envelope(Object content) {}

    record Ping() {}

    @Test
    void anObjectWithoutPropertiesIsRefusedUnlessItIsMeantToBeEmpty() {
        DataCodec<Envelope> codec = codec(Envelope.class);
        assertThatThrownBy(() -> codec.encode(new Envelope(new Reminder())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("Reminder", version == 2 ? "no properties" : "add getters");
        for (Object empty : List.of(new Ping(), Map.of())) {
            assertThat(codec.encode(new Envelope(empty))).asString().isEqualTo("{\"content\":{}}");
        }
    }

    /** Any annotation keeps Jackson itself from refusing a class without getters. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    static class Address {
        final String street = "Mill Lane";
    }

    @Test
    void aNestedObjectThatWouldLoseItsDataIsRefused() {
        assertThatThrownBy(() -> codec(Envelope.class).encode(new Envelope(List.of(new Address()))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("Address", "street", "add getters");
    }

    static class Signup {
        @Deprecated // stands for @NotNull
        final String email = "ann@example.com";

        public boolean isValid() {
            return true;
        }
    }

    @Test
    void anObjectOfWhichOnlyABooleanWouldArriveIsRefused() {
        for (Object content : List.of(new Signup(), BitSet.valueOf(new long[] {5}))) {
            assertThatThrownBy(() -> codec(Envelope.class).encode(new Envelope(content)))
                    .hasMessageContaining("would be stored without its field");
        }
    }

    @Test
    void theMemberThatIsWrongIsNamed() {
        DataCodec<Order> codec = codec(Order.class);
        assertThatThrownBy(() -> codec.decode("{\"id\":\"a\",\"amount\":\"many\"}".getBytes(StandardCharsets.UTF_8)))
                .hasMessageEndingWith("invalid value at amount");
        assertThatThrownBy(() -> codec.decode("{\"canary\":1}".getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("expected one of [")
                .hasMessageNotContaining("canary");
        DataCodec<Map<String, Order>> orders = codec(
                new TypeReference<Map<String, Order>>() {},
                new tools.jackson.core.type.TypeReference<Map<String, Order>>() {});
        assertThatThrownBy(() -> orders.decode("{\"canary\":{\"amount\":\"many\"}}".getBytes(StandardCharsets.UTF_8)))
                .hasMessageEndingWith("invalid value at *.amount");
    }

    @Test
    void whatIsNoValueIsRefusedWithoutItsContent() {
        DataCodec<Order> codec = codec(Order.class);
        for (String bad : List.of("{\"id\":\"canary\",\"amount\":\"canary\"}", "canary", "null", "")) {
            assertThatThrownBy(() -> codec.decode(bad.getBytes(StandardCharsets.UTF_8)))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasStackTraceContaining("Order")
                    .satisfies(e -> {
                        for (Throwable at = e; at != null; at = at.getCause()) {
                            assertThat(at.getMessage()).doesNotContain("canary");
                        }
                    });
        }
    }

    @Test
    void nullIsRejectedBecauseItCouldNotBeDecoded() {
        assertThatThrownBy(() -> codec(Order.class).encode(null)).isInstanceOf(NullPointerException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {" junk", "{}"})
    void trailingTokensAreRejected(String rest) {
        byte[] json = ("{\"id\":\"a\",\"amount\":7}" + rest).getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> codec(Order.class).decode(json)).isInstanceOf(UncheckedIOException.class);
    }
}
