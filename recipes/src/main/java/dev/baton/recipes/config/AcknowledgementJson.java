package dev.baton.recipes.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.baton.recipes.internal.node.Json;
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
        long number = 0;
        boolean applied = false;
        String message = "";
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            for (String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
                in.nextToken();
                switch (member) {
                    case "number" -> number = in.getValueAsLong();
                    case "applied" -> applied = in.getValueAsBoolean();
                    case "message" -> message = in.getValueAsString("");
                    default -> in.skipChildren();
                }
            }
        }
        return new Acknowledgement(id, number, applied, message);
    }
}
