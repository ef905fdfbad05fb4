package dev.baton.server.admin;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP response to a command.
 *
 * @param json the JSON body, without the {@code command} and {@code error} fields
 * @param headers additional response headers
 * @param file a file to send instead of the JSON object, or null
 */
public record CommandAnswer(
        JsonObject json,
        Map<String, String> headers,
        @Nullable Path file) {
    static CommandAnswer of(Record answer) {
        return of(JsonObject.of(answer));
    }

    static CommandAnswer of(JsonObject json) {
        return new CommandAnswer(json, Map.of(), null);
    }
}
