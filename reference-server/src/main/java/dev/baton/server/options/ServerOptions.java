package dev.baton.server.options;

import dev.baton.data.InternalApi;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.ClientAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server. Immutable: each {@code with} method returns a modified copy. These methods validate
 * individual values; {@code BatonServer.start} checks that they are consistent with each other.
 */
public final class ServerOptions {
    /** The placeholder server ID of a standalone server. */
    private static final long NO_ID = -1;

    private static final String PREFIX = "zookeeper.";

    /** The default options. */
    public static final ServerOptions DEFAULT = new ServerOptions(Map.of(), null, NO_ID, null);

    private final Map<ServerOption<?>, Object> values;
    private final @Nullable EnsembleConfig ensembleConfig;
    private final long serverId;
    private final @Nullable Path configFile;

    private ServerOptions(
            Map<ServerOption<?>, Object> values,
            @Nullable EnsembleConfig ensembleConfig,
            long serverId,
            @Nullable Path configFile) {
        this.values = values;
        this.ensembleConfig = ensembleConfig;
        this.serverId = serverId;
        this.configFile = configFile;
    }

    /** Returns the value of an option, or its default. */
    @SuppressWarnings("unchecked") // with() stores only values of the option's own type
    @InternalApi
    public <T> T get(ServerOption<T> option) {
        Object value = values.get(option);
        return value == null ? option.defaultValue() : (T) value;
    }

    /** Returns whether the option was set, even if its value is the default. */
    @InternalApi
    public boolean isSet(ServerOption<?> option) {
        return values.containsKey(option);
    }

    /**
     * Returns a copy with the given option set.
     *
     * @throws InvalidOptionException if the value is not allowed
     */
    @InternalApi
    public <T> ServerOptions with(ServerOption<T> option, T value) {
        Map<ServerOption<?>, Object> changed = new LinkedHashMap<>(values);
        changed.put(option, option.validate(value));
        return new ServerOptions(changed, ensembleConfig, serverId, configFile);
    }

    /**
     * Returns a copy with an option set as in {@code zoo.cfg}, for example {@code with("maxClientCnxns", "100")}. The
     * page "Server options" lists the keys and their units. The keys {@code authProvider.N}, {@code superUser} and
     * {@code superUser.N} add to what is already set. Members are set with {@link #withEnsemble}.
     *
     * @throws InvalidOptionException if the key is unknown or the value is not allowed, even where a configuration
     *     file would cause only a warning
     */
    public ServerOptions with(String key, String value) {
        String bare = key.startsWith(PREFIX) ? key.substring(PREFIX.length()) : key;
        if (bare.equals("authProvider.x509")
                && !value.isBlank()
                && !value.trim().equals(SecurityOptions.X509_PROVIDER)) {
            // In Apache ZooKeeper, this class decides which client certificates are accepted.
            throw new InvalidOptionException(
                    "Option " + key + ": this version does not support replacing the scheme x509.");
        }
        if (bare.startsWith("authProvider.")) {
            return withAdded(SecurityOptions.AUTH_PROVIDERS, value);
        }
        if (bare.equals("superUser") || bare.startsWith("superUser.")) {
            return withAdded(AuthOptions.SUPER_USERS, value);
        }
        if (EnsembleConfig.Builder.isMemberKey(bare) || bare.equals(OptionTable.DYNAMIC_CONFIG_FILE.key())) {
            // If these were ignored, each member would serve on its own.
            throw new InvalidOptionException("Option " + key
                    + ": it works only in a configuration file. Pass the entries of all members to withEnsemble.");
        }
        ServerOption<?> option = OptionTable.find(bare);
        if (option == null) {
            throw new InvalidOptionException(
                    "Option " + key + " is not known. See 'Server options' for the supported keys.");
        }
        return withParsed(option, value);
    }

    private <T> ServerOptions withParsed(ServerOption<T> option, String text) {
        return with(option, option.parse(text));
    }

    private ServerOptions withAdded(ServerOption<List<String>> option, String text) {
        if (text.isBlank() || text.trim().equalsIgnoreCase("false")) {
            return this; // The entry is turned off, and does not name a class or a user.
        }
        List<String> all = new ArrayList<>(get(option));
        all.addAll(option.parse(text));
        return with(option, List.copyOf(all));
    }

    /** Sets the snapshot directory. It also holds the transaction log, unless {@code dataLogDir} is set. */
    public ServerOptions withDataDir(Path dir) {
        return with(OptionTable.DATA_DIR, dir);
    }

    /** Sets the client port. With 0 the server picks a free port, which {@code BatonServer.clientPort()} returns. */
    public ServerOptions withClientPort(int port) {
        return with(OptionTable.CLIENT_PORT, port);
    }

    /** Sets the length of a tick, from 1 ms to one day. The server's other timeouts are multiples of it. */
    public ServerOptions withTickTime(Duration tick) {
        return with(OptionTable.TICK_TIME, Math.toIntExact(tick.toMillis()));
    }

    /** Sets the minimum and maximum session timeout. The timeout that a client requests is clamped to this range. */
    public ServerOptions withSessionTimeouts(Duration min, Duration max) {
        return with(OptionTable.MIN_SESSION_TIMEOUT, Math.toIntExact(min.toMillis()))
                .with(OptionTable.MAX_SESSION_TIMEOUT, Math.toIntExact(max.toMillis()));
    }

    /**
     * Makes the server a member of an ensemble.
     *
     * @param entries the {@code server.N} lines of {@code zoo.cfg} for all members, including this one, and any
     *     {@code group} and {@code weight} lines. They must be the same on all members
     * @param ownServerId this member's server ID, which replaces the {@code myid} file
     * @throws InvalidOptionException if an entry is invalid, or if none has this ID
     */
    public ServerOptions withEnsemble(String entries, long ownServerId) {
        try {
            return withEnsembleConfig(EnsembleConfig.parse(entries), ownServerId);
        } catch (IllegalArgumentException e) {
            throw new InvalidOptionException(String.valueOf(e.getMessage()));
        }
    }

    /** Like {@link #withEnsemble}, for entries that are already parsed. */
    @InternalApi
    public ServerOptions withEnsembleConfig(EnsembleConfig config, long ownServerId) {
        if (!config.members().containsKey(ownServerId)) {
            throw new InvalidOptionException(
                    "There is no entry server." + ownServerId + " for this server, whose ID is " + ownServerId
                            + ". Configured IDs: " + config.members().keySet() + ".");
        }
        return new ServerOptions(values, config, ownServerId, configFile);
    }

    /**
     * Sets the file that these options were read from. After a reconfiguration, the server updates this file, as Apache
     * ZooKeeper does. Without a file, it stores the new configuration in the data directory.
     */
    @InternalApi
    public ServerOptions withConfigFile(Path file) {
        return new ServerOptions(values, ensembleConfig, serverId, file);
    }

    /** Returns the file that the options were read from, if any. */
    @InternalApi
    public Optional<Path> configFile() {
        return Optional.ofNullable(configFile);
    }

    /** Returns the configuration of the ensemble, or an empty value for a standalone server. */
    @InternalApi
    public Optional<EnsembleConfig> ensembleConfig() {
        return Optional.ofNullable(ensembleConfig);
    }

    /** Returns this member's server ID, or 0 for a standalone server. */
    public long serverId() {
        return serverId == NO_ID ? 0 : serverId;
    }

    /** Returns the directory for snapshots. */
    public Path dataDir() {
        return get(OptionTable.DATA_DIR);
    }

    /** Returns the directory for the transaction log. The default is {@link #dataDir()}. */
    public Path dataLogDir() {
        String dir = get(OptionTable.DATA_LOG_DIR);
        return dir.isEmpty() ? dataDir() : Path.of(dir);
    }

    /**
     * Returns the client port from the server's own {@code server.N} entry, or from {@code clientPort} if the entry has
     * none.
     */
    public int clientPort() {
        return withOwnEntry().get(OptionTable.CLIENT_PORT);
    }

    /**
     * Returns the address for clients from the server's own {@code server.N} entry, or from {@code clientPortAddress}
     * if the entry has none. An empty string means all addresses.
     */
    public String clientHost() {
        return withOwnEntry().get(OptionTable.CLIENT_PORT_ADDRESS);
    }

    /** Like {@link #clientPort()}, for TLS clients. Returns -1 if there is no such port. */
    public int secureClientPort() {
        return withOwnEntry().get(SecurityOptions.SECURE_CLIENT_PORT);
    }

    /** Like {@link #clientHost()}, for TLS clients. */
    public String secureClientHost() {
        return withOwnEntry().get(SecurityOptions.SECURE_CLIENT_PORT_ADDRESS);
    }

    /**
     * Returns whether the server has a plaintext client port. It has none if it has a TLS port, and neither
     * {@code clientPort} nor the {@code server.N} entry names a plaintext one.
     */
    @InternalApi
    public boolean hasPlainPort() {
        return secureClientPort() == SecurityOptions.NO_PORT || withOwnEntry().isSet(OptionTable.CLIENT_PORT);
    }

    /** Returns whether the server accepts TLS on any port. */
    @InternalApi
    public boolean isTlsEnabled() {
        return secureClientPort() != SecurityOptions.NO_PORT || get(SecurityOptions.PORT_UNIFICATION);
    }

    private ServerOptions withOwnEntry() {
        return ensembleConfig == null ? this : withClientAddressOf(ensembleConfig.member(serverId));
    }

    /**
     * Returns a copy with the client addresses of a member's entry. The options keep their values for the ports and
     * hosts that the entry leaves out.
     */
    @InternalApi
    public ServerOptions withClientAddressOf(EnsembleMember entry) {
        ServerOptions plain = withAddress(entry.client(), OptionTable.CLIENT_PORT, OptionTable.CLIENT_PORT_ADDRESS);
        // A reconfiguration can give a TLS port to a member that has no key. It can still serve plaintext.
        if (plain.isSet(OptionTable.CLIENT_PORT) && !SecurityOptions.TLS.keyStore.isSet(this)) {
            return plain;
        }
        return plain.withAddress(
                entry.secureClient(), SecurityOptions.SECURE_CLIENT_PORT, SecurityOptions.SECURE_CLIENT_PORT_ADDRESS);
    }

    private ServerOptions withAddress(ClientAddress address, ServerOption<Integer> port, ServerOption<String> host) {
        ServerOptions moved = address.isPresent() ? with(port, address.port()) : this;
        return address.host().isEmpty() ? moved : moved.with(host, address.host());
    }

    /** Returns the time between purges, where 0 means never, or an empty value if the free space decides. */
    @InternalApi
    public Optional<Duration> purgeInterval() {
        return Optional.of(get(OptionTable.PURGE_INTERVAL)).filter(value -> !value.equals(OptionType.NO_INTERVAL));
    }

    /** Returns the length of a tick. */
    public Duration tickTime() {
        return Duration.ofMillis(get(OptionTable.TICK_TIME));
    }

    /** Returns the minimum session timeout that the server grants. The default is 2 ticks. */
    public Duration sessionTimeoutMin() {
        return orTicks(get(OptionTable.MIN_SESSION_TIMEOUT), 2);
    }

    /** Returns the maximum session timeout that the server grants. The default is 20 ticks. */
    public Duration sessionTimeoutMax() {
        return orTicks(get(OptionTable.MAX_SESSION_TIMEOUT), 20);
    }

    /**
     * Returns the given timeout, or the given number of ticks if it is -1. The result in milliseconds fits into an int.
     */
    private Duration orTicks(int millis, long ticks) {
        return Duration.ofMillis(
                millis == -1 ? Math.min(ticks * get(OptionTable.TICK_TIME), Integer.MAX_VALUE) : millis);
    }

    /**
     * Returns all options as lines of a configuration file. Passwords are masked
     * with asterisks.
     */
    public String format() {
        StringBuilder out = new StringBuilder();
        ServerOptions inForce = withOwnEntry();
        for (ServerOption<?> option : OptionTable.rows()) {
            if (!option.equals(OptionTable.CLIENT_PORT) || hasPlainPort()) {
                out.append(option.key())
                        .append('=')
                        .append(inForce.printed(option))
                        .append('\n');
            }
        }
        if (ensembleConfig != null) {
            out.append("# this is server.").append(serverId).append('\n');
            ensembleConfig.lines().forEach(line -> out.append(line).append('\n'));
        }
        return out.toString();
    }

    private <T> String printed(ServerOption<T> option) {
        return option.format(get(option));
    }

    @Override
    public String toString() {
        return "ServerOptions[dataDir=" + dataDir() + ", clientPort=" + clientPort() + "]";
    }
}
