package dev.baton.bindings.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import dev.baton.bindings.json.internal.EmptyObjectCheck;
import dev.baton.bindings.json.internal.Jackson2PayloadMapper;
import dev.baton.bindings.json.internal.PayloadMapper;
import dev.baton.client.DataCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;

/**
 * A thread-safe JSON codec based on Jackson 2; for Jackson 3, use {@link Jackson3Codec}. Do not reconfigure the mapper
 * after creating the codec. The mapper's settings apply, except that anything but whitespace after the value is always
 * an error.
 *
 * <p>An object at any depth that has data in its fields is refused if Jackson would write none of it.
 *
 * @param <T> the type of the value
 */
public final class JacksonCodec<T> implements DataCodec<T> {
    private final PayloadMapper writer;
    private final ObjectReader reader;
    private final JavaType type;

    private JacksonCodec(ObjectMapper mapper, JavaType type) {
        this.type = type;
        writer = new Jackson2PayloadMapper(mapper, mapper.writerFor(type));
        reader = mapper.readerFor(type).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }

    /** Creates a codec for a class. */
    public static <T> JacksonCodec<T> of(ObjectMapper mapper, Class<T> type) {
        return new JacksonCodec<>(mapper, mapper.constructType(type));
    }

    /** Creates a codec for a generic type: {@code of(mapper, new TypeReference<List<Order>>() {})}. */
    public static <T> JacksonCodec<T> of(ObjectMapper mapper, TypeReference<T> type) {
        return new JacksonCodec<>(mapper, mapper.constructType(type.getType()));
    }

    /**
     * Serializes a value to JSON.
     *
     * @throws NullPointerException if the value is null, which {@link #decode} would reject
     * @throws IllegalArgumentException if Jackson cannot serialize the value
     */
    @Override
    public byte[] encode(T value) {
        Objects.requireNonNull(value, "value");
        try {
            return writer.write(value);
        } catch (IOException e) {
            String problem = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            throw new IllegalArgumentException(
                    "cannot serialize the value as " + type + ": " + EmptyObjectCheck.withRemedy(problem), e);
        }
    }

    /**
     * Deserializes a value from JSON.
     *
     * @throws UncheckedIOException if the bytes cannot be deserialized; the message names the property but contains no
     *     data
     */
    @Override
    public T decode(byte[] bytes) {
        T value;
        try {
            value = reader.readValue(bytes);
        } catch (IOException e) {
            // Do not include Jackson's message, which may quote the data.
            throw new UncheckedIOException(
                    "cannot parse " + bytes.length + " bytes as JSON for " + type + placeOf(e),
                    new IOException(e.getClass().getName()));
        }
        if (value == null) {
            throw new UncheckedIOException(new IOException("expected a value of " + type + ", but found JSON null"));
        }
        return value;
    }

    /**
     * Returns the location of the error, using only the type's own property names. Unknown properties and map keys are
     * data, so they are omitted.
     */
    private static String placeOf(IOException error) {
        if (!(error instanceof JsonMappingException mapping)) {
            return "";
        }
        if (error instanceof UnrecognizedPropertyException unknown) {
            return ": unknown property, expected one of " + unknown.getKnownPropertyIds();
        }
        StringBuilder place = new StringBuilder();
        for (JsonMappingException.Reference step : mapping.getPath()) {
            boolean named = step.getFieldName() != null && !(step.getFrom() instanceof Map);
            place.append(place.isEmpty() ? "" : ".").append(named ? step.getFieldName() : "*");
        }
        return place.isEmpty() ? "" : ": invalid value at " + place;
    }

    @Override
    public String toString() {
        return "JacksonCodec[" + type + "]";
    }
}
