package dev.baton.server.options;

import dev.baton.data.InternalApi;
import java.util.ArrayList;
import java.util.List;

/**
 * The options for the admin HTTP server and metrics, named as in Apache ZooKeeper. {@link OptionTable#rows()} includes
 * them.
 */
@InternalApi
public final class AdminOptions {
    private static final List<ServerOption<?>> ROWS = new ArrayList<>();
    private static final String ADDRESS = "a host name or address, or empty for all addresses";

    public static final ServerOption<Boolean> ENABLED = row(
            "admin.enableServer",
            OptionType.flags().withReplacement((parsed, standard) -> true),
            true,
            "Whether to run the admin HTTP server, which serves commands, health checks and metrics."
                    + " An embedded server runs it only if this option is set explicitly.");
    public static final ServerOption<String> HOST = row(
            "admin.serverAddress",
            OptionType.texts(ADDRESS),
            "127.0.0.1",
            "Address of the admin HTTP server. If this option is not set, a server with a"
                    + " configuration file also serves ruok and the health checks on all other addresses."
                    + " Apache ZooKeeper serves everything on all addresses by default.");
    public static final ServerOption<Integer> PORT = row(
            "admin.serverPort",
            OptionType.propertyInts(0, 65_535, ""),
            8080,
            "TCP port of the admin HTTP server. 0 picks a free port. If the port is in use, the"
                    + " server logs a warning and runs without HTTP.");
    public static final ServerOption<List<String>> ALLOWED_HOSTS = row(
            "admin.allowedHosts",
            OptionType.hostNames(),
            List.of(),
            "Additional host names under which operators reach the HTTP port, such as those of a Kubernetes Service or"
                    + " an Ingress. IP addresses, localhost and the names of the members are always accepted. Other"
                    + " names are rejected to prevent DNS rebinding.");
    public static final ServerOption<String> COMMAND_PATH = row(
            "admin.commandURL",
            OptionType.texts("a path that begins with a slash"),
            "/commands",
            "URL prefix of the admin commands. The command name follows it, for example /commands/monitor.");
    public static final ServerOption<Boolean> FORCE_HTTPS = row(
            "admin.forceHttps",
            OptionType.propertyFlags(),
            false,
            "Whether the admin port accepts only TLS. The key and the trusted certificates come from"
                    + " ssl.quorum.keyStore and ssl.quorum.trustStore.");
    public static final ServerOption<Boolean> PORT_UNIFICATION = row(
            "admin.portUnification",
            OptionType.propertyFlags(),
            false,
            "Whether the admin port accepts both TLS and plaintext connections.");
    public static final ServerOption<Boolean> NEED_CLIENT_AUTH = row(
            "admin.needClientAuth",
            OptionType.propertyFlags(),
            false,
            "Whether operators who connect over TLS must present a trusted certificate. Its subject"
                    + " is their x509 identity.");
    public static final ServerOption<Boolean> SNAPSHOT_ENABLED = row(
            "admin.snapshot.enabled",
            OptionType.propertyFlags(),
            true,
            "Whether operators can download a snapshot with the snapshot command.");
    public static final ServerOption<Boolean> RESTORE_ENABLED = row(
            "admin.restore.enabled",
            OptionType.propertyFlags(),
            true,
            "Whether operators can replace the data of a standalone server with the restore command.");
    public static final ServerOption<Integer> RATE_INTERVAL = row(
            "admin.rateLimiterIntervalInMS",
            OptionType.propertyInts(0, Integer.MAX_VALUE, "milliseconds"),
            300_000,
            "Minimum interval between two runs of the snapshot command, or of the restore command. 0"
                    + " means no limit.");
    public static final ServerOption<String> BACKUP_DIR = row(
            "admin.backupDir",
            OptionType.optionalDirectories("the path of a directory, or empty"),
            "",
            "Directory in which 'baton backup save' writes backups on this machine. The backups"
                    + " command and the web console list them. The server never changes them.");
    public static final ServerOption<String> DISPLAY_NAME = row(
            "admin.displayName",
            OptionType.texts("any text, or empty"),
            "",
            "Name of the ensemble in the header of the web console. If it is empty, the console shows ensembleName,"
                    + " ensembleAuthName or the members' hosts.");
    public static final ServerOption<String> METRICS_PROVIDER = row(
            "metricsProvider.className",
            OptionType.texts("the class name that Apache ZooKeeper needs, or empty"),
            "",
            "If the name contains Prometheus, the server opens an additional port that serves only"
                    + " /metrics and /health.");
    public static final ServerOption<String> METRICS_HOST =
            row("metricsProvider.httpHost", OptionType.texts(ADDRESS), "", "Address of the metrics port.");
    public static final ServerOption<Integer> METRICS_PORT = row(
            "metricsProvider.httpPort",
            OptionType.propertyInts(0, 65_535, ""),
            7000,
            "TCP port for metrics, if metricsProvider.className enables it. 0 picks a free port.");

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
