package dev.baton.recipes.internal.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;

/** Writes JSON in memory, for use as znode data. Each recipe defines its own format. */
public final class Json {
    /** A JSON factory with the default parser limits. */
    static final JsonFactory FACTORY = new JsonFactory();

    /** Writes part of a JSON document. */
    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator out) throws IOException;
    }

    private Json() {}

    /** Returns a UTF-8 encoded JSON object with the given members. */
    public static byte[] object(Content members) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            out.writeStartObject();
            members.writeTo(out);
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen: the generator writes to memory
        }
        return bytes.toByteArray();
    }

    /** Returns a single JSON value as a string. */
    public static String text(Content value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(text)) {
            value.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen: the generator writes to memory
        }
        return text.toString();
    }
}
