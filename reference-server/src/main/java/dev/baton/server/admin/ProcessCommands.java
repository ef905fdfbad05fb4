package dev.baton.server.admin;

import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.txn.TxnDigest;
import dev.baton.wire.host.LocalHost;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Describes the process, its settings and its files: {@code configuration}, {@code environment},
 * {@code system_properties}, {@code dirs}, {@code hash} and {@code last_snapshot}.
 */
final class ProcessCommands {
    private static final List<String> PROPERTIES = List.of(
            "java.version",
            "java.vendor",
            "java.home",
            "java.class.path",
            "java.library.path",
            "java.io.tmpdir",
            "java.compiler",
            "os.name",
            "os.arch",
            "os.version",
            "user.name",
            "user.home",
            "user.dir");
    private static final int MIB = 1 << 20;

    /** Matches the names of system properties whose values are, or could be, secrets. */
    private static final Pattern SECRET =
            Pattern.compile("passw|secret|superdigest|token|credential|apikey|api\\.key", Pattern.CASE_INSENSITIVE);

    /** Matches a value that contains a secret setting, as the command line in {@code sun.java.command} or a URL can. */
    private static final Pattern SECRET_SETTING =
            Pattern.compile("(" + SECRET.pattern() + ")[\\w.-]*[= ]|://[^/\\s]*@", Pattern.CASE_INSENSITIVE);

    private static final String MASKED = "********";

    private ProcessCommands() {}

    static Map<String, Object> configuration(AdminContext context) {
        return context.info().configuration(context.files());
    }

    /** Returns the settings that Apache ZooKeeper reports over HTTP, under the same names. */
    static JsonObject configurationJson(Map<String, Object> settings) {
        return new JsonObject()
                .with("client_port", settings.get("clientPort"))
                .with("data_dir", settings.get("dataDir"))
                .with("data_log_dir", settings.get("dataLogDir"))
                .with("tick_time", settings.get("tickTime"))
                .with("max_client_cnxns", settings.get("maxClientCnxns"))
                .with("min_session_timeout", settings.get("minSessionTimeout"))
                .with("max_session_timeout", settings.get("maxSessionTimeout"))
                .with("server_id", settings.get("serverId"))
                .with("client_port_listen_backlog", settings.get("clientPortListenBacklog"));
    }

    static String configurationText(Map<String, Object> settings) {
        StringBuilder out = new StringBuilder();
        settings.forEach(
                (key, value) -> out.append(key).append('=').append(value).append('\n'));
        return out.toString();
    }

    static Map<String, String> environment(AdminContext context) {
        Map<String, String> properties = ManagementFactory.getRuntimeMXBean().getSystemProperties();
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("zookeeper.version", context.info().version());
        environment.put("host.name", LocalHost.hostName());
        PROPERTIES.forEach(name -> environment.put(name, properties.getOrDefault(name, "<NA>")));
        Runtime runtime = Runtime.getRuntime();
        environment.put("os.memory.free", runtime.freeMemory() / MIB + "MB");
        environment.put("os.memory.max", runtime.maxMemory() / MIB + "MB");
        environment.put("os.memory.total", runtime.totalMemory() / MIB + "MB");
        return environment;
    }

    static String environmentText(Map<String, String> environment) {
        StringBuilder out = new StringBuilder("Environment:\n");
        environment.forEach(
                (key, value) -> out.append(key).append('=').append(value).append('\n'));
        return out.toString();
    }

    /** Returns all system properties, with secret values masked. */
    static Map<String, String> systemProperties(AdminContext context) {
        Map<String, String> properties =
                new TreeMap<>(ManagementFactory.getRuntimeMXBean().getSystemProperties());
        properties.replaceAll((name, value) ->
                SECRET.matcher(name).find() || SECRET_SETTING.matcher(value).find() ? MASKED : value);
        return properties;
    }

    static JsonObject textsJson(Map<String, String> texts) {
        JsonObject json = new JsonObject();
        texts.forEach(json::with);
        return json;
    }

    static JsonObject dirsJson(FileFacts files) {
        return new JsonObject().with("datadir_size", files.snapshotDirBytes()).with("logdir_size", files.logDirBytes());
    }

    static String dirsText(FileFacts files) {
        return "datadir_size: " + files.snapshotDirBytes() + "\nlogdir_size: " + files.logDirBytes() + "\n";
    }

    static JsonObject lastSnapshotJson(FileFacts files) {
        FileFacts.Snapshot last = files.lastSnapshot();
        return new JsonObject()
                .with("zxid", last == null ? "-1" : Long.toHexString(last.zxid()))
                .with("timestamp", last == null ? -1 : TimeUnit.MILLISECONDS.toSeconds(last.wallMillis()));
    }

    /** Lists digests of the data tree at earlier zxids, so that operators can compare servers. */
    static JsonObject digestsJson(List<ZxidDigest> digests) {
        List<JsonObject> all = new ArrayList<>();
        digests.forEach(digest -> all.add(new JsonObject()
                .with("zxid", digest.zxid())
                .with("digest_version", TxnDigest.VERSION)
                .with("digest", digest.digest())));
        return new JsonObject().with("digests", all);
    }

    static String digestsText(List<ZxidDigest> digests) {
        StringBuilder out = new StringBuilder();
        digests.forEach(digest -> out.append(Long.toHexString(digest.zxid()))
                .append(": ")
                .append(digest.digest())
                .append('\n'));
        return out.toString();
    }
}
