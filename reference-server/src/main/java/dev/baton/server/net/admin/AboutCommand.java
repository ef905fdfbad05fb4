package dev.baton.server.net.admin;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import java.util.List;

/** The {@code about} command, which tells the web console which ensemble it is showing. */
final class AboutCommand {
    /** The options that can name an ensemble, in order of preference. */
    private static final List<String> NAME_OPTIONS = List.of("admin.displayName", "ensembleName", "ensembleAuthName");

    private AboutCommand() {}

    static JsonObject json(AdminContext context) {
        List<Setting> settings = context.info().settings();
        String name = NAME_OPTIONS.stream()
                .flatMap(option ->
                        settings.stream().filter(setting -> setting.name().equals(option)))
                .map(Setting::value)
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
        EnsembleConfig config = context.view().ensembleConfig();
        List<String> hosts = config == null
                ? List.of(context.files().hostName())
                : config.members().values().stream().map(EnsembleMember::host).toList();
        return new JsonObject()
                .with("name", name)
                .with("hosts", hosts)
                .with("unsupported", config == null ? List.of("members") : List.of());
    }
}
