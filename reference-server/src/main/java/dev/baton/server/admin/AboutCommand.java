package dev.baton.server.admin;

import dev.baton.server.admin.contract.About;
import dev.baton.server.admin.contract.Settings.Setting;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.ClientAddress;
import dev.baton.wire.host.LocalHost;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The {@code about} command, which tells the web console which ensemble it is showing. */
final class AboutCommand {
    /** The options that can name an ensemble, in order of preference. */
    private static final List<String> NAME_OPTIONS = List.of("admin.displayName", "ensembleName", "ensembleAuthName");

    private AboutCommand() {}

    static About about(AdminContext context) {
        EnsembleConfig config = context.view().ensembleConfig();
        List<String> hosts = config == null
                ? List.of(LocalHost.hostName())
                : config.members().values().stream().map(EnsembleMember::host).toList();
        boolean secure = context.info().clientAddress().isEmpty();
        int port = context.clientPort(secure);
        String connect = config == null
                ? TextFormat.address(ownHost(context, secure), port)
                : config.members().values().stream()
                        .map(member -> {
                            ClientAddress listed = secure ? member.secureClient() : member.client();
                            return TextFormat.address(member.host(), listed.isPresent() ? listed.port() : port);
                        })
                        .distinct()
                        .collect(Collectors.joining(","));
        // Only 'baton console' has a client, which it takes to show recipes and to change znodes.
        List<String> unsupported = new ArrayList<>(
                List.of("jobs", "queues", "tasks", "services", "write_znode", "release_lock", "search_locks"));
        if (config == null) {
            unsupported.add("members");
        }
        String name = firstValue(context, NAME_OPTIONS);
        return new About(name, hosts, connect, secure, null, null, null, unsupported);
    }

    /** Returns the host on which this server accepts clients. */
    private static String ownHost(AdminContext context, boolean secure) {
        String bound = firstValue(context, List.of(secure ? "secureClientPortAddress" : "clientPortAddress"));
        return bound.matches("[0.:]*") ? LocalHost.hostName() : bound;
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
