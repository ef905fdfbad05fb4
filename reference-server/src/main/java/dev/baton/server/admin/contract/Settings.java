package dev.baton.server.admin.contract;

import java.util.List;

/** The answer to {@code settings}. */
public record Settings(List<Setting> settings) {
    /** Where a value comes from. An option that is set to its default value counts as configured. */
    public enum Source {
        CONFIGURATION,
        DEFAULT
    }

    /** A server option and its value. Secrets are masked. */
    public record Setting(
            String name,
            String value,
            @Fields.Named("default") String defaultValue,
            Source source,
            String description) {}
}
