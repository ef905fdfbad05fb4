package dev.baton.recipes.config;

import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;

/** Reads and writes an {@link Acknowledgement} as JSON. The instance id is the name of its znode. */
final class AcknowledgementJson {
    private AcknowledgementJson() {}

    static byte[] write(Acknowledgement acknowledgement) {
        return Json.object(out -> {
            out.writeNumberField("number", acknowledgement.number());
            out.writeBooleanField("applied", acknowledgement.applied());
            out.writeStringField("message", acknowledgement.message());
        });
    }

    /**
     * Reads an instance's acknowledgement.
     *
     * @throws IOException if the data is not a valid acknowledgement
     */
    static Acknowledgement read(String id, byte[] json) throws IOException {
        JsonValue root = JsonValue.parseObject(json);
        return new Acknowledgement(
                id,
                root.get("number").asLong(0),
                root.get("applied").asBoolean(false),
                root.get("message").asText());
    }
}
