package dev.baton.server.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.baton.server.admin.contract.Fields;
import dev.baton.server.admin.contract.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a JSON object, in order. An answer is built from them if it imitates Apache ZooKeeper, or if only the
 * server writes it and only the browser reads it. The others are records in {@code contract}.
 */
public final class JsonObject extends AbstractMap<String, @Nullable Object> {
    private final Map<String, @Nullable Object> members = new LinkedHashMap<>();

    static JsonObject of(Record answer) {
        return new JsonObject().withAll(Fields.of(answer));
    }

    /** Adds a field, and returns this object. */
    public JsonObject with(String name, @Nullable Object value) {
        members.put(name, value);
        return this;
    }

    /** Adds all fields of another object. */
    JsonObject withAll(Map<String, ? extends @Nullable Object> other) {
        members.putAll(other);
        return this;
    }

    @Override
    public Set<Map.Entry<String, @Nullable Object>> entrySet() {
        return members.entrySet();
    }

    /** Returns the JSON encoding, with line breaks for readability in a terminal. */
    public byte[] toBytes() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonGenerator generator = Json.FACTORY.createGenerator(out).useDefaultPrettyPrinter()) {
            Json.write(generator, this, Json.Decimals.TYPED);
            generator.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
