package dev.baton.recipes.config;

import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;

/** Reads and writes an {@link Acknowledgment} as JSON. The instance id is the name of its znode. */
final class AcknowledgmentJson {
    private AcknowledgmentJson() {}

    static byte[] write(Acknowledgment acknowledgment) {
        return Json.object(out -> {
            out.writeNumberField("number", acknowledgment.number());
            out.writeBooleanField("applied", acknowledgment.applied());
            out.writeStringField("message", acknowledgment.message());
        });
    }

    /**
     * Reads an instance's acknowledgment.
     *
     * @throws IOException if the data is not a valid acknowledgment
     */
    static Acknowledgment read(String id, byte[] json) throws IOException {
        JsonValue root = JsonValue.parseObject(json);
        return new Acknowledgment(
                id,
                root.get("number").asLong(0),
                root.get("applied").asBoolean(false),
                root.get("message").asText());
    }
}
