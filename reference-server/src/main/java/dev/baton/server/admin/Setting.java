package dev.baton.server.admin;

import java.util.List;

/**
 * A server option and its value. Secrets are masked.
 *
 * @param isSet whether the operator has set the option, even if to its default value
 */
public record Setting(String name, String value, String defaultValue, boolean isSet, String description) {
    static JsonObject json(List<Setting> settings) {
        return new JsonObject()
                .with("settings", settings.stream().map(Setting::json).toList());
    }

    private static JsonObject json(Setting setting) {
        return new JsonObject()
                .with("name", setting.name())
                .with("value", setting.value())
                .with("default", setting.defaultValue())
                .with("source", setting.isSet() ? "configuration" : "default")
                .with("description", setting.description());
    }
}
