package dev.baton.server.config;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.ConfigFiles;
import dev.baton.server.file.ConfigText;
import dev.baton.server.options.AuthOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.ClientAuth;
import dev.baton.server.start.OptionMapper;
import dev.baton.server.start.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads a configuration file and the system properties. A system property overrides the file, and the file overrides
 * the default.
 *
 * <p>Keys in the file can have the prefix {@code zookeeper.}. A system property has the name that Apache ZooKeeper
 * reads, which usually includes the prefix. The loader reports all problems together.
 */
public final class ConfigLoader {
    private static final String PREFIX = "zookeeper.";
    private static final String AUTH_PROVIDER = "authProvider.";
    private static final String SUPER_USER = "superUser.";

    /** The system properties that Apache ZooKeeper's scripts set for {@code logback.xml}. */
    private static final List<String> LOG_VARIABLES = List.of("zookeeper.log.dir", "zookeeper.log.file");

    private final Map<String, ServerOption<?>> byKey = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final boolean strict;
    private ServerOptions options = ServerOptions.DEFAULT;
    private final EnsembleConfig.Builder members = new EnsembleConfig.Builder();

    private ConfigLoader(boolean strict) {
        this.strict = strict;
        OptionTable.rows().forEach(option -> byKey.put(option.key(), option));
    }

    /**
     * Loads a configuration with the system properties of this process.
     *
     * @param file the configuration file, or null for none
     * @param strict whether an unknown key is an error instead of a warning
     * @throws InvalidOptionException if the configuration is invalid; the message has one line for each problem
     */
    public static LoadedConfig load(@Nullable Path file, boolean strict) {
        return load(file, System.getProperties(), strict);
    }

    /**
     * Loads a configuration with the given system properties.
     *
     * @throws InvalidOptionException if the configuration is invalid; the message has one line for each problem
     */
    public static LoadedConfig load(@Nullable Path file, Properties system, boolean strict) {
        return new ConfigLoader(strict).run(file, system);
    }

    private LoadedConfig run(@Nullable Path file, Properties system) {
        if (file != null) {
            readFile(file).forEach(entry -> fileEntry(entry.key(), entry.value()));
            options = options.withConfigFile(file);
        }
        OptionTable.rows().forEach(option -> property(option, system));
        propertiesWithoutEffect(system);
        readDynamicFile();
        useMembers();
        if (options.ensembleConfig().isEmpty() && problems.isEmpty()) {
            myId(false);
        }
        if (problems.isEmpty()) {
            checkRelations();
            warnOfUnusedKeys();
            warnOfMissingAdministrator();
            if (!options.get(OptionTable.FORCE_SYNC)) {
                warnings.add("Option forceSync: it is off, so a machine crash can lose acknowledged writes.");
            }
        }
        if (!problems.isEmpty()) {
            throw new InvalidOptionException(String.join(System.lineSeparator(), problems));
        }
        return new LoadedConfig(options, warnings);
    }

    /** Returns the options in a file, sorted by key. If a key occurs several times, the last one wins. */
    private List<ConfigText.Entry> readFile(Path file) {
        SortedMap<String, List<ConfigText.Entry>> byOption = new TreeMap<>();
        try {
            for (ConfigText.Entry entry : ConfigText.entries(file)) {
                byOption.computeIfAbsent(bare(entry.key()), key -> new ArrayList<>())
                        .add(entry);
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new InvalidOptionException("Configuration file " + file + " cannot be read: " + e);
        }
        byOption.forEach((key, entries) -> {
            if (entries.size() > 1) {
                reportRepeated(file, key, entries);
            }
        });
        return byOption.values().stream()
                .map(entries -> entries.get(entries.size() - 1))
                .toList();
    }

    /**
     * Rejects duplicate member entries, which would silently drop a member and could let a server start serving on its
     * own.
     */
    private void reportRepeated(Path file, String key, List<ConfigText.Entry> entries) {
        String lines =
                entries.stream().map(entry -> Integer.toString(entry.line())).collect(Collectors.joining(", "));
        String where = "Option " + key + ": appears on several lines of " + file + ": " + lines + ". ";
        if (EnsembleConfig.Builder.isMemberKey(key)) {
            problems.add(where + "Give each entry its own number, and remove the others.");
        } else {
            warnings.add(where + "Only the last one takes effect. Remove the others.");
        }
    }

    private void fileEntry(String fileKey, String value) {
        String key = bare(fileKey);
        ServerOption<?> option = byKey.get(key);
        if (option != null && !key.startsWith(AUTH_PROVIDER)) {
            set(option, value);
        } else if (EnsembleConfig.Builder.isMemberKey(key)) {
            addToEnsemble(key, value);
        } else {
            foreign(fileKey, key, value);
        }
    }

    private void addToEnsemble(String key, String value) {
        try {
            members.add(key, value);
        } catch (IllegalArgumentException e) {
            problems.add(e.getMessage());
        }
    }

    private static String bare(String key) {
        return key.startsWith(PREFIX) ? key.substring(PREFIX.length()) : key;
    }

    /** Sets an option from the first of its system properties that has a value. */
    private void property(ServerOption<?> option, Properties system) {
        for (String name : option.properties()) {
            String value = system.getProperty(name);
            if (value != null) {
                Object inFile = options.isSet(option) ? options.get(option) : null;
                set(option, value);
                if (inFile != null && !isSame(option, inFile, options.get(option))) {
                    // The values are omitted because they can be passwords.
                    warnings.add("Option " + option.key() + ": the system property " + name + " overrides a different"
                            + " value in the file. In Apache ZooKeeper the file takes precedence. Remove one of them.");
                }
                return;
            }
        }
    }

    /** Compares two values of an option. A relative path in the file matches its absolute form. */
    private static boolean isSame(ServerOption<?> option, Object inFile, Object inProperty) {
        return inFile.equals(inProperty)
                || (option.isPath() && Path.of(inProperty.toString()).endsWith(inFile.toString()));
    }

    private <T> void set(ServerOption<T> option, String value) {
        try {
            ServerOption.Reading<T> reading = option.read(value);
            options = options.with(option, reading.value());
            if (reading.warning() != null) {
                warnings.add(reading.warning());
            }
        } catch (InvalidOptionException e) {
            problems.add(e.getMessage());
        }
    }

    private void foreign(String shown, String key, String value) {
        if (key.startsWith(AUTH_PROVIDER)) {
            add(SecurityOptions.AUTH_PROVIDERS, shown, value);
            return;
        }
        if (key.startsWith(SUPER_USER)) {
            add(AuthOptions.SUPER_USERS, shown, value);
            return;
        }
        String refusal = UnsupportedKeys.refusal(key, value);
        if (refusal != null) {
            problems.add("Option " + shown + ": " + refusal + ".");
            return;
        }
        String note = UnsupportedKeys.note(key);
        if (note != null) {
            warnings.add("Option " + shown + ": " + note + ".");
            return;
        }
        String nearest =
                KeySuggestion.nearest(key, byKey.keySet().stream().sorted().toList());
        String hint = nearest == null ? "" : " Did you mean " + nearest + "?";
        (strict ? problems : warnings).add("Option " + shown + " is not known." + hint);
    }

    /** Adds one authentication provider or super user, whose key can have any suffix. */
    private void add(ServerOption<List<String>> all, String shown, String value) {
        if (value.isBlank() || value.trim().equalsIgnoreCase("false")) {
            return;
        }
        try {
            List<String> names = new ArrayList<>(options.get(all));
            names.addAll(all.parse(value));
            options = options.with(all, List.copyOf(names));
        } catch (InvalidOptionException e) {
            problems.add(String.valueOf(e.getMessage()).replace("Option " + all.key() + ":", "Option " + shown + ":"));
        }
    }

    /** Reports system properties that look like Apache ZooKeeper settings but that no option reads. */
    private void propertiesWithoutEffect(Properties system) {
        for (String name : new TreeSet<>(system.stringPropertyNames())) {
            if (LOG_VARIABLES.contains(name) && system.containsKey("logback.configurationFile")) {
                continue;
            }
            ServerOption<?> option = byKey.get(bare(name));
            if (option == null) {
                if (name.startsWith(PREFIX) || UnsupportedKeys.isBareProperty(name)) {
                    foreign(name, bare(name), system.getProperty(name));
                }
            } else if (!option.properties().contains(name)) {
                warnings.add("System property " + name + " has no effect. Use " + option.property() + " instead.");
            }
        }
    }

    /** Reads the member entries from the dynamic configuration file, if there is one. */
    private void readDynamicFile() {
        String name = options.get(OptionTable.DYNAMIC_CONFIG_FILE);
        if (name.isEmpty()) {
            return;
        }
        if (!members.isEmpty()) {
            problems.add("Option dynamicConfigFile: the main file also has server, group or weight entries. Move"
                    + " all of them to one file.");
            return;
        }
        try {
            // Fall back to the version in the file name if the file has no version entry.
            addToEnsemble("version", Long.toHexString(ConfigFiles.versionOf(Path.of(name))));
            readFile(Path.of(name)).forEach(entry -> {
                String key = entry.key();
                if (EnsembleConfig.Builder.isMemberKey(key) || key.equals("version")) {
                    addToEnsemble(key, entry.value());
                } else {
                    problems.add("Option " + key + ": is not allowed in " + name
                            + ". Expected only server, group and weight entries, and version.");
                }
            });
        } catch (InvalidOptionException e) {
            problems.add(e.getMessage());
        }
    }

    /**
     * Applies the member entries. A single entry describes a standalone server, unless {@code standaloneEnabled} is
     * false.
     */
    private void useMembers() {
        if (members.isEmpty()) {
            return;
        }
        EnsembleConfig all;
        try {
            all = members.build();
        } catch (IllegalArgumentException e) {
            problems.add(e.getMessage());
            return;
        }
        if (all.members().size() == 1 && options.get(OptionTable.STANDALONE_ENABLED)) {
            EnsembleMember only = all.member(all.members().firstKey());
            warnings.add(
                    "Option server." + only.serverId() + ": there is no other entry, so this is a standalone server.");
            if (fitsClientPort(only)) {
                options = options.withClientAddressOf(only);
            }
            return;
        }
        Long self = myId(true);
        if (self == null) {
            return;
        }
        try {
            options = options.withEnsembleConfig(all, self);
        } catch (InvalidOptionException e) {
            problems.add(e.getMessage());
            return;
        }
        if (fitsClientPort(all.member(self))) {
            warnOf(all, self);
        }
    }

    private void warnOf(EnsembleConfig all, long self) {
        int voters = all.voters().size();
        if (voters % 2 == 0) {
            warnings.add("There are " + voters + " participants, which tolerate no more failures than " + (voters - 1)
                    + ". Use an odd number.");
        }
        boolean observer = all.isObserver(self);
        if (options.isSet(OptionTable.PEER_TYPE)
                && observer != options.get(OptionTable.PEER_TYPE).equals("observer")) {
            warnings.add("Option peerType: the entry server." + self
                    + " specifies a different role, which takes precedence.");
        }
        String host = options.get(OptionTable.CLIENT_PORT_ADDRESS);
        if (options.isSet(OptionTable.CLIENT_PORT_ADDRESS)
                && !options.clientHost().equals(host)) {
            warnings.add("Option clientPortAddress: the entry server." + self
                    + " specifies a different address, which takes precedence.");
        }
    }

    /** Returns false only if the server entry and {@code clientPort} specify different ports. */
    private boolean fitsClientPort(EnsembleMember self) {
        int port = self.clientPort();
        if (port == EnsembleMember.NO_PORT
                || !options.isSet(OptionTable.CLIENT_PORT)
                || options.get(OptionTable.CLIENT_PORT) == port) {
            return true;
        }
        problems.add("Options clientPort and server." + self.serverId() + ": they have different client ports, "
                + options.get(OptionTable.CLIENT_PORT) + " and " + port + ". Remove one.");
        return false;
    }

    /**
     * Returns the server ID from the {@code myid} file. If there is no valid one, records the problem and returns null.
     */
    private @Nullable Long myId(boolean needed) {
        Path file = options.dataDir().resolve("myid");
        if (!Files.isRegularFile(file)) {
            if (needed) {
                problems.add("File " + file
                        + " is missing. It must contain this server's ID, for example 1 for the entry server.1.");
            }
            return null;
        }
        try {
            String text = idIn(ConfigText.read(file));
            if (text.matches("\\+?" + EnsembleMember.ID_FORM)) {
                return Long.valueOf(text);
            }
            problems.add("File " + file + ": value '" + text
                    + "' is invalid. Expected an integer, for example 1 for the entry server.1.");
        } catch (IOException e) {
            problems.add("File " + file + " cannot be read: " + e);
        }
        return null;
    }

    /** Returns the ID in the text of a {@code myid} file. Apache ZooKeeper ignores everything after the first line. */
    static String idIn(String myid) {
        return myid.trim().lines().findFirst().orElse("").trim();
    }

    /** Warns about TLS and SASL settings that have no effect because TLS or SASL is disabled. */
    private void warnOfUnusedKeys() {
        if (!options.get(SecurityOptions.JAAS_CONFIG).isEmpty()
                && options.get(SecurityOptions.AUTH_PROVIDERS).isEmpty()
                && !options.get(PeerOptions.SASL)) {
            warnings.add("Option " + SecurityOptions.JAAS_CONFIG
                    + ": has no effect without"
                    + " authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider.");
        }
        if (!options.isTlsEnabled()) {
            warnOfUnusedTls(false, "secureClientPort nor client.portUnification");
        }
        if (!options.get(PeerOptions.SSL_QUORUM) && !options.get(PeerOptions.PORT_UNIFICATION)) {
            warnOfUnusedTls(true, "sslQuorum nor portUnification");
        }
    }

    private void warnOfMissingAdministrator() {
        if (!options.get(OptionTable.DIGEST_ENABLED) && !ClientAuth.hasAdministrator(options)) {
            warnings.add("Option " + OptionTable.DIGEST_ENABLED
                    + ": it is false, but no other administrator is configured. Set " + SecurityOptions.X509_SUPER_USER
                    + " for TLS, or " + AuthOptions.SUPER_USERS + " for SASL.");
        }
    }

    private void warnOfUnusedTls(boolean ofMembers, String switches) {
        OptionTable.rows().stream()
                .filter(option -> option.key().startsWith("ssl.") && options.isSet(option))
                .filter(option -> option.key().startsWith("ssl.quorum.") == ofMembers)
                .filter(option -> !options.get(option).equals(option.defaultValue()))
                .map(option -> "Option " + option + ": has no effect because neither " + switches + " is set.")
                .forEach(warnings::add);
    }

    private void checkRelations() {
        try {
            options = SecretFiles.read(options);
            OptionMapper.check(options);
        } catch (InvalidOptionException e) {
            problems.add(e.getMessage());
        }
    }
}
