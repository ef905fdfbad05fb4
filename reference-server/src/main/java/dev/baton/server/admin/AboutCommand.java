package dev.baton.server.admin;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.ClientAddress;
import dev.baton.wire.host.LocalHost;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The commands that tell the web console which ensemble it is showing, and to whom. */
final class AboutCommand {
    /** The options that can name an ensemble, in order of preference. */
    private static final List<String> NAME_OPTIONS = List.of("admin.displayName", "ensembleName", "ensembleAuthName");

    private AboutCommand() {}

    static JsonObject json(AdminContext context) {
        String name = firstValue(context, NAME_OPTIONS);
        EnsembleConfig config = context.view().ensembleConfig();
        List<String> hosts = config == null
                ? List.of(LocalHost.hostName())
                : config.members().values().stream().map(EnsembleMember::host).toList();
        boolean secure = context.info().clientAddress().isEmpty();
        String port = firstValue(context, List.of(secure ? "secureClientPort" : "clientPort"));
        String connect = config == null
                ? address(LocalHost.hostName(), port)
                : config.members().values().stream()
                        .map(member -> {
                            ClientAddress listed = secure ? member.secureClient() : member.client();
                            return address(member.host(), listed.isPresent() ? listed.port() : port);
                        })
                        .distinct()
                        .collect(Collectors.joining(","));
        // Only 'baton console' has a client, which it takes to show recipes and to change znodes.
        List<String> unsupported =
                new ArrayList<>(List.of("jobs", "queues", "tasks", "services", "write_znode", "release_lock"));
        if (config == null) {
            unsupported.add("members");
        }
        return new JsonObject()
                .with("name", name)
                .with("hosts", hosts)
                .with("connect", connect)
                .with("unsupported", unsupported);
    }

    /** Tells whether the operator is the super user, or an administrator whom the ACL of the root znode names. */
    static JsonObject identity(AdminContext context) {
        return new JsonObject().with("verified", context.tree().isVerified());
    }

    private static String address(String host, Object port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Returns the value of the first of the options that is set, or an empty string. */
    private static String firstValue(AdminContext context, List<String> options) {
        List<Setting> settings = context.info().settings();
        return options.stream()
                .flatMap(option ->
                        settings.stream().filter(setting -> setting.name().equals(option)))
                .map(Setting::value)
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
    }
}
