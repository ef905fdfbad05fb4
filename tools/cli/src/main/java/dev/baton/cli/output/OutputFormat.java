package dev.baton.cli.output;

import java.util.Locale;

/** The formats of {@code --output}. */
public enum OutputFormat {
    TABLE,
    JSON,
    NDJSON,
    YAML;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
