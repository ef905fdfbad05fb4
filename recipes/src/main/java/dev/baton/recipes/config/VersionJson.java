package dev.baton.recipes.config;

import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;

/** Reads and writes a {@link ConfigVersion} as JSON. */
final class VersionJson {
    private VersionJson() {}

    static byte[] write(ConfigVersion version) {
        return Json.object(out -> {
            out.writeNumberField("number", version.number());
            out.writeStringField("author", version.author());
            out.writeStringField("reason", version.reason());
            out.writeNumberField("publishedAt", version.publishedAtMillis());
            out.writeStringField("id", version.id());
            out.writeObjectFieldStart("values");
            for (var entry : version.values().entrySet()) {
                out.writeStringField(entry.getKey(), entry.getValue());
            }
            out.writeEndObject();
        });
    }

    /**
     * Reads a version. Empty data yields {@link ConfigVersion#NONE}.
     *
     * @throws IOException if the data is not a valid version
     */
    static ConfigVersion read(byte[] json) throws IOException {
        if (json.length == 0) {
            return ConfigVersion.NONE;
        }
        JsonValue root = JsonValue.parseObject(json);
        return new ConfigVersion(
                root.get("number").asLong(0),
                root.get("values").asTextMap(),
                root.get("author").asText(),
                root.get("reason").asText(),
                root.get("publishedAt").asLong(0),
                root.get("id").asText());
    }
}
