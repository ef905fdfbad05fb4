package dev.baton.cli.output;

import java.util.Locale;

/** The output formats that {@code --output} can select. */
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
