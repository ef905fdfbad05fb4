package dev.baton.recipes.config;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts between a configuration's values and a JSON object with one field per key. A plain value becomes a JSON
 * string. A value that is a JSON object, array or quoted string remains JSON, so a plain string that looks like JSON
 * has to be quoted.
 */
final class ValuesJson {
    private ValuesJson() {}

    static byte[] write(SortedMap<String, String> values) {
        return Json.object(out -> {
            for (var entry : values.entrySet()) {
                out.writeFieldName(entry.getKey());
                writeValue(out, entry.getValue());
            }
        });
    }

    private static void writeValue(JsonGenerator out, String value) throws IOException {
        if (isJson(value)) {
            out.writeRawValue(value);
        } else {
            out.writeString(value);
        }
    }

    private static boolean isJson(String value) {
        if (value.isEmpty() || "{[\"".indexOf(value.charAt(0)) < 0) {
            return false;
        }
        try {
            JsonValue.parse(value);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Reads the fields of a JSON object, skipping those that are null.
     *
     * @throws IllegalArgumentException if the data is not a JSON object
     */
    static SortedMap<String, String> read(byte[] json) {
        SortedMap<String, String> values = new TreeMap<>();
        try {
            for (var field : JsonValue.parseObject(json).fields().entrySet()) {
                JsonValue value = field.getValue();
                if (!value.isNull()) {
                    boolean plain = value.isScalar() && !isJson(value.asText());
                    values.put(field.getKey(), plain ? value.asText() : value.toJson());
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a configuration must be a JSON object: " + e.getMessage(), e);
        }
        return values;
    }
}
