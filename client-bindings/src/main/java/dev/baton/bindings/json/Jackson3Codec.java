package dev.baton.bindings.json;

import dev.baton.bindings.json.internal.EmptyObjectCheck;
import dev.baton.bindings.json.internal.Jackson3PayloadMapper;
import dev.baton.client.DataCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/**
 * A thread-safe JSON codec based on Jackson 3; for Jackson 2, use {@link JacksonCodec}. Both codecs throw the same
 * exceptions. The mapper's settings apply, and the defaults differ between the two versions: Jackson 3 ignores unknown
 * properties but rejects a missing number. It writes an enum as its {@code toString()} rather than its name, and needs
 * no extra modules for {@code java.time} and {@code Optional}.
 *
 * <p>The codec always enables {@code FAIL_ON_EMPTY_BEANS}. It also refuses any other object, at any depth, that has
 * data in its fields if Jackson would write none of it.
 *
 * @param <T> the type of the value
 */
public final class Jackson3Codec<T> implements DataCodec<T> {
    private final Jackson3PayloadMapper writer;
    private final ObjectReader reader;
    private final JavaType type;

    private Jackson3Codec(ObjectMapper mapper, JavaType type) {
        this.type = type;
        writer = new Jackson3PayloadMapper(mapper, mapper.writerFor(type));
        reader = mapper.readerFor(type);
    }

    /** Creates a codec for a class. */
    public static <T> Jackson3Codec<T> of(ObjectMapper mapper, Class<T> type) {
        return new Jackson3Codec<>(mapper, mapper.constructType(type));
    }

    /** Creates a codec for a generic type: {@code of(mapper, new TypeReference<List<Order>>() {})}. */
    public static <T> Jackson3Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
        return new Jackson3Codec<>(mapper, mapper.constructType(type.getType()));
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
        } catch (JacksonException e) {
            String problem = EmptyObjectCheck.withRemedy(e.getOriginalMessage());
            throw new IllegalArgumentException("cannot serialize the value as " + type + ": " + problem, e);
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
        } catch (JacksonException e) {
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
    private static String placeOf(JacksonException error) {
        if (error instanceof UnrecognizedPropertyException unknown) {
            return ": unknown property, expected one of " + unknown.getKnownPropertyIds();
        }
        StringBuilder place = new StringBuilder();
        for (JacksonException.Reference step : error.getPath()) {
            boolean named = step.getPropertyName() != null && !(step.from() instanceof Map);
            place.append(place.isEmpty() ? "" : ".").append(named ? step.getPropertyName() : "*");
        }
        return place.isEmpty() ? "" : ": invalid value at " + place;
    }

    @Override
    public String toString() {
        return "Jackson3Codec[" + type + "]";
    }
}
