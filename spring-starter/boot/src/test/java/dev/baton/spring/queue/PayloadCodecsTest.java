package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

class PayloadCodecsTest {
    static final class Reminder {
        final String order = "A-7";
    }

    @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
    static final class VisibleReminder {
        final String order = "A-7";
    }

    record Envelope(Object innerPart) {}

    record Ping() {}

    @com.fasterxml.jackson.databind.annotation.JsonSerialize
    @tools.jackson.databind.annotation.JsonSerialize
    static final class Marker {}

    static List<Object> mappers() {
        return List.of(new ObjectMapper(), new JsonMapper());
    }

    private static PayloadCodecs codecs(Object mapper) {
        return new PayloadCodecs(new StaticListableBeanFactory(Map.of("mapper", mapper)));
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void anObjectWithoutPropertiesIsRefused(Object mapper) {
        for (Object payload : List.of(new Reminder(), new Envelope(new Reminder()), List.of(new Reminder()))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codecs(mapper).encode(payload))
                    .withMessageContainingAll(Reminder.class.getName(), "add getters")
                    .withMessageNotContaining("disable");
        }
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void whatIsMeantToBeEmptyOrHasVisibleFieldsIsStored(Object mapper) {
        for (Object empty : List.of(new Ping(), Map.of(), new Marker())) {
            assertThat(codecs(mapper).encode(empty)).asString().isEqualTo("{}");
        }
        assertThat(codecs(mapper).encode(new VisibleReminder())).asString().isEqualTo("{\"order\":\"A-7\"}");
    }

    @Test
    void theApplicationsMapperAppliesAndIsNotChanged() {
        JsonMapper mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        PayloadCodecs codecs = codecs(mapper);

        byte[] json = codecs.encode(new Envelope("tea"));

        assertThat(json).asString().isEqualTo("{\"inner_part\":\"tea\"}");
        assertThat(codecs.of(Envelope.class).decode(json)).isEqualTo(new Envelope("tea"));
        assertThat(mapper.writeValueAsString(new Reminder())).isEqualTo("{}");
        assertThatIllegalArgumentException().isThrownBy(() -> codecs.encode(new Reminder()));
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    static final class AnnotatedReminder {
        final String order = "A-7";
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static final class Options {
        public String color;

        @JsonIgnore
        final String cached = "x";
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void anAnnotationOnTheClassDoesNotLetItsFieldsVanish(Object mapper) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecs(mapper).encode(new AnnotatedReminder()))
                .withMessageContainingAll("its field order", "add getters");
        for (Object empty : List.of(new Options(), "{}", new byte[] {'{', '}'}, new HashMap<>())) {
            assertThat(codecs(mapper).encode(empty)).asString().isEqualTo("{}");
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    interface Command {}

    static final class Pay implements Command {
        final long amount = 7;
    }

    static final class Stop implements Command {}

    @ParameterizedTest
    @MethodSource("mappers")
    void aTypeIdDoesNotCountAsContent(Object mapper) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecs(mapper).encode(new Pay()))
                .withMessageContaining("its field amount");
        assertThat(codecs(mapper).encode(new Stop())).asString().contains("Stop");
    }

    static final class Signal {}

    @Test
    void aLenientJackson2MapperMayWriteAnObjectWithoutFields() {
        PayloadCodecs codecs = codecs(new ObjectMapper().disable(SerializationFeature.FAIL_ON_EMPTY_BEANS));

        assertThat(codecs.encode(new Signal())).asString().isEqualTo("{}");
        assertThatIllegalArgumentException().isThrownBy(() -> codecs.encode(new Reminder()));
    }
}
