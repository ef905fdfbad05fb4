package dev.baton.recipes.config;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.baton.recipes.internal.node.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
        try (JsonParser in = Json.FACTORY.createParser(value)) {
            in.nextToken();
            in.skipChildren();
            return in.nextToken() == null;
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
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("a configuration must be a JSON object, with a member for each key");
            }
            for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
                JsonToken value = in.nextToken();
                if (value == JsonToken.VALUE_STRING) {
                    values.put(key, string(in.getText()));
                } else if (value.isStructStart()) {
                    values.put(key, structure(in, json));
                } else if (value != JsonToken.VALUE_NULL) {
                    values.put(key, in.getText());
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a configuration must be a JSON object: " + e.getMessage(), e);
        }
        return values;
    }

    private static String string(String text) throws IOException {
        if (!isJson(text)) {
            return text;
        }
        return Json.text(out -> out.writeString(text));
    }

    /**
     * Returns a JSON object or array as its original text, because parsing and rewriting it would round its numbers.
     */
    private static String structure(JsonParser in, byte[] json) throws IOException {
        int from = (int) in.currentTokenLocation().getByteOffset();
        in.skipChildren();
        int to = (int) in.currentLocation().getByteOffset();
        return new String(json, from, to - from, StandardCharsets.UTF_8);
    }
}
