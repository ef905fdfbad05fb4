package dev.baton.cli.doctor;

import com.sun.management.OperatingSystemMXBean;
import dev.baton.server.file.ConfigText;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a server takes from its process rather than from its configuration file.
 *
 * @param directory the working directory, against which relative paths are resolved
 * @param properties the system properties on the command line
 * @param pid the process ID of the running server, or 0 if the values are those of this command
 */
record ServerProcess(Path directory, Map<String, String> properties, long pid) {
    /** The files next to zoo.cfg from which the startup scripts take JVM options. */
    static final List<String> FLAG_FILES = List.of("zookeeper-env.sh", "java.env", "jvm.options");

    private static final Pattern HEAP =
            Pattern.compile("(?:-Xmx|-XX:MaxHeapSize=|(ZK_SERVER_HEAP=[\"']?))(\\d{1,12})([kKmMgG]?)");
    private static final Pattern HEAP_PERCENT = Pattern.compile("-XX:MaxRAMPercentage=(\\d{1,3})");
    private static final Pattern SERVER =
            Pattern.compile(".*(baton-server.*\\.jar|(BatonServer|QuorumPeer|ZooKeeperServer)Main)");
    private static final Pattern PROPERTY = Pattern.compile("-D([^=]+)=(.*)");

    /** Matches a comment or an argument in a JVM options file. An argument can contain spaces if it is quoted. */
    private static final Pattern ARGUMENT = Pattern.compile("#.*|(?:\"[^\"\\n]*\"|'[^'\\n]*'|[^\\s\"'#]+)+");

    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*?)\\1");
    private static final String CONF_DIR = "ZOO_CONF_DIR=";

    /**
     * Finds the server process that uses a configuration file, which works only on Linux. If there is none, returns the
     * settings of a server started from here.
     */
    static ServerProcess find(Path config) {
        return ProcessHandle.allProcesses()
                .flatMap(process -> Stream.ofNullable(ifServer(process.pid(), config)))
                .findFirst()
                .orElse(new ServerProcess(Path.of("").toAbsolutePath(), Map.of(), 0));
    }

    private static @Nullable ServerProcess ifServer(long pid, Path config) {
        Path proc = Path.of("/proc", Long.toString(pid));
        try {
            List<String> words = wordsOf(proc.resolve("cmdline"));
            if (words.stream().noneMatch(SERVER.asMatchPredicate())) {
                return null;
            }
            Path directory = proc.resolve("cwd").toRealPath();
            Map<String, String> properties = new HashMap<>();
            boolean hasConfig = false;
            for (String word : expand(words, proc, directory)) {
                Matcher property = PROPERTY.matcher(word);
                if (property.matches()) {
                    properties.put(property.group(1), property.group(2));
                } else if (Files.exists(directory.resolve(word))) {
                    hasConfig |= Files.isSameFile(directory.resolve(word), config);
                }
            }
            return hasConfig ? new ServerProcess(directory, properties, pid) : null;
        } catch (IOException | InvalidPathException e) {
            // The process has exited, or belongs to another user.
            return null;
        }
    }

    private static List<String> wordsOf(Path procFile) throws IOException {
        return List.of(new String(Files.readAllBytes(procFile), StandardCharsets.UTF_8).split("\0"));
    }

    /**
     * Expands the arguments that zkServer.sh uses to refer to {@code jvm.options} and to the container image's zoo.cfg.
     */
    private static List<String> expand(List<String> words, Path proc, Path directory) throws IOException {
        List<String> expanded = new ArrayList<>();
        for (String word : words) {
            if (word.startsWith("@") && Files.isReadable(directory.resolve(word.substring(1)))) {
                ARGUMENT.matcher(ConfigText.read(directory.resolve(word.substring(1))))
                        .results()
                        .map(MatchResult::group)
                        .filter(argument -> argument.contains("-D") && !argument.startsWith("#"))
                        .forEach(argument ->
                                expanded.add(QUOTED.matcher(argument).replaceAll("$2")));
            } else if (word.equals("--environment")) {
                wordsOf(proc.resolve("environ")).stream()
                        .filter(variable -> variable.startsWith(CONF_DIR))
                        .forEach(variable -> expanded.add(variable.substring(CONF_DIR.length()) + "/zoo.cfg"));
            } else {
                expanded.add(word);
            }
        }
        return expanded;
    }

    /** Returns the maximum heap that the server's command line or the scripts' files set, or 0 if they set none. */
    long heapBytes(Path config) {
        List<Path> sources =
                new ArrayList<>(FLAG_FILES.stream().map(config::resolveSibling).toList());
        // The last setting wins, and zkServer.sh passes jvm.options after all other flags.
        sources.add(sources.size() - 1, Path.of("/proc", Long.toString(pid), "cmdline"));
        long fixed = 0;
        long relative = 0;
        for (Path source : sources) {
            String flags;
            try {
                flags = ConfigText.read(source).replaceAll("(#|CLIENT_JVMFLAGS=).*", "");
            } catch (IOException e) {
                // The files are optional, and the server may not be running.
                continue;
            }
            for (Matcher heap = HEAP.matcher(flags); heap.find(); ) {
                String unit = heap.group(1) == null ? heap.group(3).toLowerCase(Locale.ROOT) : "m";
                fixed = Long.parseLong(heap.group(2))
                        << (10 * List.of("", "k", "m", "g").indexOf(unit));
            }
            for (Matcher percent = HEAP_PERCENT.matcher(flags); percent.find(); ) {
                long memory = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
                relative = memory / 100 * Integer.parseInt(percent.group(1));
            }
        }
        return fixed > 0 ? fixed : relative;
    }

    /**
     * Returns the options that the file or a system property sets, including the member entries. Paths are made
     * absolute.
     */
    Map<String, String> options(Path config) throws IOException {
        Map<String, String> values = new TreeMap<>(Map.of(
                OptionTable.DATA_DIR.key(), OptionTable.DATA_DIR.defaultValue().toString()));
        ConfigText.entries(config)
                .forEach(entry -> values.put(entry.key().replaceFirst("^zookeeper\\.", ""), entry.value()));
        for (ServerOption<?> option : OptionTable.rows()) {
            option.properties().stream()
                    .filter(properties::containsKey)
                    .findFirst()
                    .ifPresent(name -> values.put(option.key(), properties.get(name)));
            if (option.isPath()) {
                values.computeIfPresent(option.key(), (key, path) -> absolute(path));
            }
        }
        return values;
    }

    /**
     * Returns the system properties with all paths made absolute, so that they refer to the server's files regardless
     * of the working directory.
     */
    Properties absoluteProperties(Map<String, String> options) {
        Properties system = new Properties();
        system.putAll(properties);
        OptionTable.rows().stream()
                .filter(option -> option.isPath() && options.containsKey(option.key()))
                .forEach(option -> system.setProperty(option.property(), options.get(option.key())));
        return system;
    }

    /**
     * Makes a path absolute, unless it is a URL or starts with an equals sign, both of which the JAAS file option
     * allows.
     */
    private String absolute(String path) {
        return path.isEmpty() || path.startsWith("=") || path.startsWith("file:")
                ? path
                : directory.resolve(path).toString();
    }
}
