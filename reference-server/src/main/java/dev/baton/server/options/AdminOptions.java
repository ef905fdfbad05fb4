package dev.baton.server.options;

import java.util.ArrayList;
import java.util.List;

/**
 * The options for operators: HTTP and metrics, with the names of Apache ZooKeeper.
 * {@link OptionTable#rows()} includes them.
 */
public final class AdminOptions {
    private static final List<ServerOption<?>> ROWS = new ArrayList<>();
    private static final String ADDRESS = "a host name or address, or empty for all addresses";

    public static final ServerOption<Boolean> ENABLED = row(
            "admin.enableServer",
            OptionType.flags().withReplacement((parsed, standard) -> true),
            true,
            "Whether the server answers operators over HTTP: commands, health checks and metrics. An embedded"
                    + " server does so only if this option is set.");
    public static final ServerOption<String> HOST = row(
            "admin.serverAddress",
            OptionType.texts(ADDRESS),
            "127.0.0.1",
            "Address for HTTP. Apache ZooKeeper uses all addresses by default.");
    public static final ServerOption<Integer> PORT = row(
            "admin.serverPort",
            OptionType.propertyInts(0, 65_535, ""),
            8080,
            "TCP port for HTTP. With 0 the server takes a free port. If the port is in use, the server logs a"
                    + " warning and works without HTTP.");
    public static final ServerOption<String> COMMAND_PATH = row(
            "admin.commandURL",
            OptionType.texts("a path that begins with a slash"),
            "/commands",
            "Path of the commands. The path of a command follows, for example /commands/monitor.");
    public static final ServerOption<Boolean> FORCE_HTTPS = row(
            "admin.forceHttps",
            OptionType.propertyFlags(),
            false,
            "Whether the port for HTTP accepts only TLS. The key and the trusted certificates are those of"
                    + " ssl.quorum.keyStore and ssl.quorum.trustStore.");
    public static final ServerOption<Boolean> PORT_UNIFICATION = row(
            "admin.portUnification",
            OptionType.propertyFlags(),
            false,
            "Whether the port for HTTP accepts both connections with TLS and connections without it.");
    public static final ServerOption<Boolean> NEED_CLIENT_AUTH = row(
            "admin.needClientAuth",
            OptionType.propertyFlags(),
            false,
            "Whether operators with TLS must present a trusted certificate. Its subject is their x509 identity.");
    public static final ServerOption<Boolean> SNAPSHOT_ENABLED = row(
            "admin.snapshot.enabled",
            OptionType.propertyFlags(),
            true,
            "Whether operators can download a snapshot with the command snapshot.");
    public static final ServerOption<Boolean> RESTORE_ENABLED = row(
            "admin.restore.enabled",
            OptionType.propertyFlags(),
            true,
            "Whether operators can replace the data of a standalone server with the command restore.");
    public static final ServerOption<Integer> RATE_INTERVAL = row(
            "admin.rateLimiterIntervalInMS",
            OptionType.propertyInts(0, Integer.MAX_VALUE, "milliseconds"),
            300_000,
            "The server executes snapshot and restore at most once in this time. 0 means no limit.");
    public static final ServerOption<String> BACKUP_DIR = row(
            "admin.backupDir",
            OptionType.texts("the path of a directory, or empty"),
            "",
            "Directory in which 'baton backup save' writes backups on this machine. The command backups and the web"
                    + " console list them. The server never changes them.");
    public static final ServerOption<String> METRICS_PROVIDER = row(
            "metricsProvider.className",
            OptionType.texts("the class name that Apache ZooKeeper needs, or empty"),
            "",
            "If the name contains Prometheus, the server has another port that serves only /metrics and /health.");
    public static final ServerOption<String> METRICS_HOST =
            row("metricsProvider.httpHost", OptionType.texts(ADDRESS), "", "Address of the port for metrics.");
    public static final ServerOption<Integer> METRICS_PORT = row(
            "metricsProvider.httpPort",
            OptionType.propertyInts(0, 65_535, ""),
            7000,
            "TCP port for metrics, if metricsProvider.className asks for it. With 0 the server takes a free port.");

    private AdminOptions() {}

    static List<ServerOption<?>> rows() {
        return ROWS;
    }

    private static <T> ServerOption<T> row(String key, OptionType<T> type, T defaultValue, String text) {
        ServerOption<T> option = new ServerOption<>(key, "zookeeper." + key, type, defaultValue, text);
        ROWS.add(option);
        return option;
    }
}
