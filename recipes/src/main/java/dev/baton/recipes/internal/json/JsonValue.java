package dev.baton.recipes.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A JSON value, read into a tree. A missing field reads as null, and null converts to an empty or default value.
 * Scalars convert to each other, because other programs write a port as {@code "80"}, for example. A conversion that is
 * not possible throws an {@link IOException} that names the field.
 */
public final class JsonValue {
    /** The JSON null, which has no fields and no elements. */
    public static final JsonValue NULL = new JsonValue("", JsonToken.VALUE_NULL, "null");

    /** Jackson's own limit, which it enforces only since version 2.15. */
    private static final int DEPTH_MAX = 1_000;

    private final String name;
    private final JsonToken type;

    /** The text of a scalar. Numbers stay text too, so that copying does not round them. */
    private final String text;

    private final Map<String, JsonValue> fields;
    private final List<JsonValue> elements;

    private JsonValue(String name, JsonToken type, String text) {
        this.name = name;
        this.type = type;
        this.text = text;
        this.fields = type == JsonToken.START_OBJECT ? new LinkedHashMap<>() : Map.of();
        this.elements = type == JsonToken.START_ARRAY ? new ArrayList<>() : List.of();
    }

    /** Parses an object. Like Curator, it ignores what follows, such as the NUL that a program in C may append. */
    public static JsonValue parseObject(byte[] json) throws IOException {
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            return readRoot(in).requireObject();
        }
    }

    /** Parses exactly one value of any type. */
    public static JsonValue parse(String json) throws IOException {
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            JsonValue root = readRoot(in);
            if (in.nextToken() != null) {
                throw new IOException("more data follows the JSON value");
            }
            return root;
        }
    }

    private static JsonValue readRoot(JsonParser in) throws IOException {
        if (in.nextToken() == null) {
            throw new IOException("expected JSON, but the data is empty");
        }
        return read(in, "", 0);
    }

    private static JsonValue read(JsonParser in, String name, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("the JSON is nested more than " + DEPTH_MAX + " levels deep");
        }
        JsonValue value = new JsonValue(name, in.currentToken(), in.getText());
        if (value.type == JsonToken.START_OBJECT) {
            for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
                in.nextToken();
                value.fields.put(field, read(in, field, depth + 1));
            }
        } else if (value.type == JsonToken.START_ARRAY) {
            while (in.nextToken() != JsonToken.END_ARRAY) {
                value.elements.add(read(in, name, depth + 1));
            }
        }
        return value;
    }

    /** Returns a field, or a JSON null if this value has no such field. */
    public JsonValue get(String field) {
        JsonValue value = fields.get(field);
        return value == null ? new JsonValue(field, JsonToken.VALUE_NULL, "null") : value;
    }

    public boolean isNull() {
        return type == JsonToken.VALUE_NULL;
    }

    public boolean isNumber() {
        return type.isNumeric();
    }

    public boolean isString() {
        return type == JsonToken.VALUE_STRING;
    }

    /** Returns whether this is a string, a number or a boolean. */
    public boolean isScalar() {
        return type.isScalarValue() && !isNull();
    }

    /** Returns this value, which must be an object. */
    public JsonValue requireObject() throws IOException {
        if (type != JsonToken.START_OBJECT) {
            throw isNot("a JSON object");
        }
        return this;
    }

    public Map<String, JsonValue> fields() throws IOException {
        return isNull() ? fields : requireObject().fields;
    }

    public List<JsonValue> elements() throws IOException {
        if (type != JsonToken.START_ARRAY && !isNull()) {
            throw isNot("a JSON array");
        }
        return elements;
    }

    public String asText() throws IOException {
        if (type.isStructStart()) {
            throw isNot("a string");
        }
        return isNull() ? "" : text;
    }

    public SortedMap<String, String> asTextMap() throws IOException {
        SortedMap<String, String> texts = new TreeMap<>();
        for (var field : fields().entrySet()) {
            texts.put(field.getKey(), field.getValue().asText());
        }
        return texts;
    }

    public boolean asBoolean(boolean fallback) throws IOException {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            case "null", "" -> fallback;
            default -> throw isNot("a boolean");
        };
    }

    /** Returns a number without its fraction. */
    public long asLong(long fallback) throws IOException {
        if (isNull() || text.isEmpty()) {
            return fallback;
        }
        if (type == JsonToken.VALUE_NUMBER_FLOAT && Math.abs(Double.parseDouble(text)) < 0x1p63) {
            return (long) Double.parseDouble(text);
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw isNot("a 64-bit integer");
        }
    }

    public int asInt(int fallback) throws IOException {
        long number = asLong(fallback);
        if (number != (int) number) {
            throw isNot("a 32-bit integer");
        }
        return (int) number;
    }

    private IOException isNot(String expected) {
        return new IOException((name.isEmpty() ? "" : "'" + name + "' is ") + "not " + expected);
    }

    /** Returns this value as compact JSON, with its fields in their order and its numbers as they were written. */
    public String toJson() {
        return Json.text(this::writeTo);
    }

    /** Writes the same JSON as {@link #toJson}. */
    public void writeTo(JsonGenerator out) throws IOException {
        switch (type) {
            case START_OBJECT -> {
                out.writeStartObject();
                writeFieldsExcept(Set.of(), out);
                out.writeEndObject();
            }
            case START_ARRAY -> {
                out.writeStartArray();
                for (JsonValue element : elements) {
                    element.writeTo(out);
                }
                out.writeEndArray();
            }
            case VALUE_STRING -> out.writeString(text);
            default -> out.writeRawValue(text);
        }
    }

    /** Copies all other fields into the object that is being written, so that those of a later release survive. */
    public void writeFieldsExcept(Set<String> known, JsonGenerator out) throws IOException {
        for (var field : fields.entrySet()) {
            if (!known.contains(field.getKey())) {
                out.writeFieldName(field.getKey());
                field.getValue().writeTo(out);
            }
        }
    }
}
