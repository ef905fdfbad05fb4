package dev.baton.server.config;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.ConfigText;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Configures a server in a container from the environment variables of the official ZooKeeper image. As in that image,
 * it writes a configuration file and a {@code myid} if they are missing, and existing files override the variables.
 * Unlike that image, it rejects an invalid value before it writes anything, and names the variable.
 */
public final class ContainerEnvironment {
    private static final String PREFIX = "ZOO_";
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final String CLIENT_PORT = "clientPort=";

    private final Map<String, String> environment;
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private ContainerEnvironment(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * The result of reading the environment variables.
     *
     * @param configFile the configuration file, which has been created if it was missing
     * @param warnings a warning for each variable that is unknown or has no effect
     */
    public record Prepared(Path configFile, List<String> warnings) {}

    /** Returns the path of the configuration file in this container. The file need not exist. */
    public static Path configFile() {
        return new ContainerEnvironment(System.getenv()).file();
    }

    /**
     * Creates the files from the environment variables of this process.
     *
     * @throws InvalidOptionException if values are invalid; the message has one line for each problem
     */
    public static Prepared prepare() {
        return prepare(System.getenv());
    }

    /** Creates the files from the given variables. */
    public static Prepared prepare(Map<String, String> environment) {
        return new ContainerEnvironment(environment).run();
    }

    private Prepared run() {
        warnOfUnknown();
        Path file = file();
        String text = String.join("\n", lines()) + "\n";
        if (!Files.exists(Path.of(value(ContainerVariable.ZOO_DATA_DIR)).resolve("myid"))) {
            checkId();
        }
        if (Files.exists(file)) {
            problems.clear();
            warnOfIgnored(file, text);
        } else {
            refuseIfWrong();
            write(file, text, "Mount a volume at ZOO_CONF_DIR, or give the container's user write access to it.");
        }
        refuseIfWrong();
        writeId(idFile(file));
        refuseIfWrong();
        return new Prepared(file, warnings);
    }

    private Path file() {
        return Path.of(value(ContainerVariable.ZOO_CONF_DIR)).resolve("zoo.cfg");
    }

    private void refuseIfWrong() {
        if (!problems.isEmpty()) {
            throw new InvalidOptionException(String.join(System.lineSeparator(), problems));
        }
    }

    private String value(ContainerVariable variable) {
        String value = environment.get(variable.name());
        return value == null || value.isBlank() ? variable.defaultValue() : value.trim();
    }

    private void warnOfUnknown() {
        if (!value(ContainerVariable.ZOO_LOG4J_PROP).isEmpty()) {
            warnings.add("Variable ZOO_LOG4J_PROP has no effect. Configure logging in a logback.xml next to zoo.cfg.");
        }
        for (String name : new TreeMap<>(environment).keySet()) {
            if (name.startsWith(PREFIX) && !ContainerVariable.names().contains(name)) {
                String nearest = KeySuggestion.nearest(name, ContainerVariable.names());
                warnings.add("Variable " + name + " is not known."
                        + (nearest == null ? "" : " Did you mean " + nearest + "?"));
            }
        }
    }

    /**
     * Warns about variables that an existing file overrides. A file with the same content comes from an earlier start
     * and needs no warning.
     */
    private void warnOfIgnored(Path file, String text) {
        if (text.trim().equals(read(file))) {
            return;
        }
        List<String> ignored = Arrays.stream(ContainerVariable.values())
                .filter(ContainerVariable::isInFile)
                .filter(variable -> !value(variable).equals(variable.defaultValue()))
                .map(Enum::name)
                .toList();
        if (!ignored.isEmpty()) {
            warnings.add(
                    "File " + file + " exists, so these variables have no effect: " + String.join(", ", ignored) + ".");
        }
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (ContainerVariable variable : ContainerVariable.values()) {
            String value = value(variable);
            if (variable.key() != null && !value.isEmpty()) {
                check(variable, value);
                lines.add(variable.key() + "=" + value);
            }
        }
        List<String> servers = entries(ContainerVariable.ZOO_SERVERS, "server.1=host:2888:3888;2181");
        List<String> extra = entries(ContainerVariable.ZOO_CFG_EXTRA, "key=value");
        boolean listsMembers = has(servers, "server.") || has(extra, "server.") || has(extra, "dynamicConfigFile=");
        if (!listsMembers && value(ContainerVariable.ZOO_STANDALONE_ENABLED).equalsIgnoreCase("false")) {
            // Like the official image, run an ensemble of one, to which members can be added later.
            servers.add("server.1=localhost:2888:3888");
        }
        boolean portGiven = servers.stream().anyMatch(server -> server.matches(".*;.+"))
                || has(servers, CLIENT_PORT)
                || has(extra, CLIENT_PORT);
        // In the official image, members that list only a TLS port do not accept plaintext connections.
        boolean tlsOnly = listsMembers && has(extra, "secureClientPort=");
        if (!portGiven && !tlsOnly) {
            lines.add(CLIENT_PORT + "2181");
        }
        lines.addAll(servers);
        lines.addAll(extra);
        return lines;
    }

    private static boolean has(List<String> entries, String prefix) {
        return entries.stream().anyMatch(entry -> entry.startsWith(prefix));
    }

    private void check(ContainerVariable variable, String value) {
        ServerOption<?> option = variable.option();
        if (option == null) {
            return;
        }
        try {
            option.read(value);
        } catch (InvalidOptionException e) {
            refuse(variable, value, option.allowed());
        }
    }

    /** Returns the lines of the configuration file that a variable lists. */
    private List<String> entries(ContainerVariable variable, String example) {
        List<String> entries = new ArrayList<>();
        for (String word : SPACES.split(value(variable))) {
            String[] parts = word.split("[=:]", 2);
            boolean isOption = OptionTable.find(parts[0]) != null;
            // Skipping a misspelled member, or an option that a space separates from its value, would lose a setting.
            boolean isNeeded = isOption || variable == ContainerVariable.ZOO_SERVERS;
            if (parts.length == 2 && (isOption || !isNeeded || isMemberEntry(parts[0], parts[1]))) {
                entries.add(word);
            } else if (isNeeded && !word.isEmpty()) {
                refuse(variable, word, "entries such as " + example + ", separated by spaces");
            } else if (!word.isEmpty()) {
                // The word is not shown because it can be a part of a password.
                warnings.add("Variable " + variable + ": a word without '=' has no effect. Values cannot have spaces.");
            }
        }
        return entries;
    }

    private static boolean isMemberEntry(String key, String value) {
        try {
            new EnsembleConfig.Builder().add(key, value);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private void refuse(ContainerVariable variable, String value, String allowed) {
        String standard = variable.defaultValue().isEmpty() ? "empty" : variable.defaultValue();
        problems.add("Variable " + variable + ": value '" + value + "' is invalid. Expected " + allowed + ". Default: "
                + standard + ".");
    }

    private void checkId() {
        String id = value(ContainerVariable.ZOO_MY_ID);
        if (!id.matches(EnsembleMember.ID_FORM) || !EnsembleMember.isAllowed(Long.parseLong(id))) {
            refuse(ContainerVariable.ZOO_MY_ID, id, "a non-negative integer whose lowest byte is not 255");
        }
    }

    /** Returns the path of {@code myid}, in the data directory that the configuration file specifies. */
    private Path idFile(Path configFile) {
        Path dir = Path.of(value(ContainerVariable.ZOO_DATA_DIR));
        for (ConfigText.Entry entry : ConfigLoader.entriesOf(configFile)) {
            if (entry.key().matches("(zookeeper\\.)?dataDir")) {
                dir = Path.of(entry.value());
            }
        }
        return dir.resolve("myid");
    }

    /** Writes {@code myid} if it is missing. An existing ID is kept, because this member may have voted with it. */
    private void writeId(Path file) {
        String id = value(ContainerVariable.ZOO_MY_ID);
        if (!Files.exists(file)) {
            checkId();
            refuseIfWrong();
            write(file, id + "\n", "Give the container's user write access to ZOO_DATA_DIR.");
        } else if (environment.containsKey(ContainerVariable.ZOO_MY_ID.name())
                && !ConfigLoader.idIn(read(file)).equals(id)) {
            warnings.add("File " + file + " contains " + ConfigLoader.idIn(read(file)) + ", so ZOO_MY_ID=" + id
                    + " has no effect.");
        }
    }

    private String read(Path file) {
        try {
            return ConfigText.read(file).trim();
        } catch (IOException e) {
            problems.add("File " + file + " cannot be read: " + e);
            return "";
        }
    }

    private void write(Path file, String text, String advice) {
        try {
            if (file.getParent() != null) {
                Files.createDirectories(file.getParent());
            }
            Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
        } catch (IOException e) {
            problems.add("File " + file + " cannot be written: " + e + ". " + advice);
        }
    }
}
