package dev.baton.server.net.admin;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a command over HTTP.
 *
 * @param json the answer without the fields {@code command} and {@code error}
 * @param headers additional headers of the response
 * @param file a file that the server sends instead of the JSON object, or null
 */
public record CommandAnswer(
        JsonObject json,
        Map<String, String> headers,
        @Nullable Path file) {
    static CommandAnswer of(JsonObject json) {
        return new CommandAnswer(json, Map.of(), null);
    }
}
