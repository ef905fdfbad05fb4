package dev.baton.server.admin.contract;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads JSON into maps and lists, and writes them. {@link Fields} converts between those and records. */
public final class Json {
    public static final JsonFactory FACTORY = new JsonFactory();

    /** How to write a floating-point number. In both forms, one that is not finite becomes a string. */
    public enum Decimals {
        /** Always with a fraction or an exponent, as Apache ZooKeeper's answers have it. */
        TYPED,

        /** Without an exponent, since a shell does not parse 6.7E10, and YAML 1.1 reads 1.5E7 as a string. */
        PLAIN
    }

    private Json() {}

    /** Reads a JSON object. Its whole numbers are {@code Long}, and the others {@code Double}. */
    public static Map<String, @Nullable Object> readObject(InputStream in) throws IOException {
        try (JsonParser json = FACTORY.createParser(in)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("expected a JSON object");
            }
            return object(json);
        }
    }

    private static Map<String, @Nullable Object> object(JsonParser json) throws IOException {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String name = json.currentName();
            json.nextToken();
            object.put(name, value(json));
        }
        return object;
    }

    private static @Nullable Object value(JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case START_OBJECT -> object(json);
            case START_ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    list.add(value(json));
                }
                yield list;
            }
            case VALUE_NUMBER_INT -> json.getLongValue();
            case VALUE_NUMBER_FLOAT -> json.getDoubleValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            default -> json.getText();
        };
    }

    /** Writes a map, a collection, a number, a boolean or null. Any other value is written as its string. */
    public static void write(JsonGenerator out, @Nullable Object value, Decimals decimals) throws IOException {
        // Linking a switch on types would delay each command of the tool.
        if (value == null) {
            out.writeNull();
        } else if (value instanceof Map<?, ?> map) {
            out.writeStartObject();
            for (Map.Entry<?, ?> field : map.entrySet()) {
                out.writeFieldName(String.valueOf(field.getKey()));
                write(out, field.getValue(), decimals);
            }
            out.writeEndObject();
        } else if (value instanceof Collection<?> list) {
            out.writeStartArray();
            for (Object element : list) {
                write(out, element, decimals);
            }
            out.writeEndArray();
        } else if (value instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else if (value instanceof Double number) {
            if (!Double.isFinite(number)) {
                out.writeString(number.toString());
            } else if (decimals == Decimals.PLAIN) {
                out.writeNumber(BigDecimal.valueOf(number).stripTrailingZeros().toPlainString());
            } else {
                out.writeNumber(number);
            }
        } else if (value instanceof Number number) {
            out.writeNumber(number.longValue());
        } else {
            out.writeString(value.toString());
        }
    }
}
