package dev.baton.server.config;

import dev.baton.server.options.ServerOptions;
import java.util.List;

/**
 * The result of reading a configuration.
 *
 * @param options the effective options, which are consistent with each other
 * @param warnings a warning for each setting that is unknown, has no effect or is unsafe
 */
public record LoadedConfig(ServerOptions options, List<String> warnings) {
    public LoadedConfig {
        warnings = List.copyOf(warnings);
    }
}
