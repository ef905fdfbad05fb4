package dev.baton.client;

import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Durations;
import dev.baton.data.InternalApi;
import dev.baton.wire.session.FrameLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options for a {@link BatonClient}. Instances are immutable: each {@code with} method returns a modified copy. An
 * invalid value causes an {@link IllegalArgumentException} that states the allowed range.
 */
public final class ClientOptions {
    private static final Duration MILLI = Duration.ofMillis(1);
    private static final Duration DAY = Duration.ofDays(1);

    /**
     * The default options, which connect to {@code localhost:2181}. To use them with other servers, see
     * {@link BatonClient#connect(String, ClientOptions)}.
     */
    public static final ClientOptions DEFAULT = of("localhost:2181");

    private final Values values;

    private ClientOptions(Values values) {
        this.values = values;
    }

    /**
     * Returns the default options for the given servers.
     *
     * @param connectString {@code host:port,host:port/chroot}; the port defaults to 2181, and IPv6 addresses must be
     *     enclosed in brackets. Extra commas between the servers and around them are ignored. With
     *     {@code dns-srv://name/chroot}, a {@link DnsSrvHostProvider} looks up the servers
     */
    public static ClientOptions of(String connectString) {
        return new ClientOptions(new Values(ConnectString.parse(connectString), connectString));
    }

    /**
     * Returns the default options for servers that are discovered at run time.
     *
     * @param hosts supplies the servers; called for every connection attempt
     * @param chroot the prefix of all of this client's paths, or "" for none
     */
    public static ClientOptions of(HostProvider hosts, String chroot) {
        Objects.requireNonNull(hosts, "hosts");
        String prefix = chroot.equals("/") ? "" : chroot;
        if (!prefix.isEmpty()) {
            Arguments.anyPath(prefix);
        }
        return new ClientOptions(new Values(new ConnectString(List.of(), prefix, hosts), hosts + prefix));
    }

    /**
     * Sets the session timeout to request. The server may grant a different one. The default is 20 s.
     *
     * <p>Even a pause shorter than a third of the timeout can suspend a lock and cancel the task running under it.
     * Choose at least four times the longest pause you expect. A long timeout does not delay failover: a client that
     * knows another server leaves a silent one within a few seconds.
     */
    public ClientOptions withSessionTimeout(Duration timeout) {
        Arguments.between("sessionTimeout", timeout, Duration.ofMillis(100), DAY);
        return with(v -> v.sessionTimeout = timeout);
    }

    /**
     * Sets the timeout for connecting to a server, including the TLS handshake. The session handshake that follows has
     * the same timeout. The default is 5 s.
     *
     * <p>With several servers, each step gets at most an equal share of the session timeout. The client gives up
     * sooner on a server that accepts the connection but does not answer the handshake. With TLS, it waits twice as
     * long if it is idle or a handshake has been slow, because starting over would add to the servers' load.
     */
    public ClientOptions withConnectTimeout(Duration timeout) {
        Arguments.between("connectTimeout", timeout, MILLI, DAY);
        return with(v -> v.connectTimeout = timeout);
    }

    /**
     * Sets the timeout of each request. The default is 15 s; {@link BatonClient#withTimeout} overrides it for a view.
     */
    public ClientOptions withOperationTimeout(Duration timeout) {
        Arguments.between("operationTimeout", timeout, MILLI, DAY);
        return with(v -> v.operationTimeout = timeout);
    }

    /**
     * Sets the timeout for each of the two phases of a graceful shutdown: waiting for tasks that run under a lock or
     * leadership, and then reaching a server and waiting for it to confirm the close. The default is 5 s,
     * which is enough to leave a dead server. If no server confirms the close, the locks stay until the session expires.
     */
    public ClientOptions withCloseTimeout(Duration timeout) {
        Arguments.between("closeTimeout", timeout, MILLI, DAY);
        return with(v -> v.closeTimeout = timeout);
    }

    /**
     * Sets how long the client backs off after it has tried every server without success. The delay starts at
     * {@code min} and doubles up to {@code max}, with jitter. The defaults are 50 ms and 1 s.
     */
    public ClientOptions withBackoff(Duration min, Duration max) {
        Arguments.between("backoff min", min, MILLI, DAY);
        Arguments.between("backoff max", max, min, DAY);
        return with(v -> {
            v.minBackoff = min;
            v.maxBackoff = max;
        });
    }

    /**
     * Sets the maximum number of requests in flight, that is, awaiting a reply. The default is 8192. Requests from
     * recipes and caches do not count toward it. Instead, a new call to a recipe waits, up to its timeout, while they
     * have 1,024 requests in flight.
     */
    public ClientOptions withMaxInFlight(int maxInFlight) {
        Arguments.between("maxInFlight", maxInFlight, 1, 1 << 20);
        return with(v -> v.maxInFlight = maxInFlight);
    }

    /**
     * Sets what happens to a request when the {@link #withMaxInFlight} limit is reached. The default is
     * {@link OverloadPolicy#FAIL}.
     */
    public ClientOptions withOverloadPolicy(OverloadPolicy policy) {
        Objects.requireNonNull(policy, "policy");
        return with(v -> v.overloadPolicy = policy);
    }

    /**
     * Sets the maximum size of a request or reply, like {@code jute.maxbuffer} in Apache ZooKeeper. The default is
     * 1,048,575 bytes. A reply may be 88 bytes larger to allow for its header and stat, so that the client can read
     * back any data it can write. A larger size also lets the client hold more locks and queue items at a time, which is
     * safe on Apache ZooKeeper only if the servers' {@code jute.maxbuffer} is as large.
     */
    public ClientOptions withMaxFrameBytes(int maxFrameBytes) {
        Arguments.between("maxFrameBytes", maxFrameBytes, 1_024, 1 << 30);
        return with(v -> v.maxFrameBytes = maxFrameBytes);
    }

    /** Sets whether the client may connect to a read-only server, which has lost its quorum. The default is false. */
    public ClientOptions withReadOnlyAllowed(boolean allowed) {
        return with(v -> v.readOnlyAllowed = allowed);
    }

    /** Adds credentials that the client sends on every connection. */
    public ClientOptions withAuth(AuthInfo auth) {
        Objects.requireNonNull(auth, "auth");
        return with(v -> v.auth.add(auth));
    }

    /** Sets whether the client tries the servers in random order, which spreads the load. The default is true. */
    public ClientOptions withShuffledServers(boolean shuffled) {
        return with(v -> v.shuffled = shuffled);
    }

    /** Enables TLS for all connections. */
    public ClientOptions withTls(TlsOptions tls) {
        Objects.requireNonNull(tls, "tls");
        return with(v -> v.tls = tls);
    }

    /** Enables SASL authentication for all connections. */
    public ClientOptions withSasl(SaslOptions sasl) {
        Objects.requireNonNull(sasl, "sasl");
        return with(v -> v.sasl = sasl);
    }

    /** Sets the host name resolver. The default is {@link NameResolver#PLATFORM}. */
    ClientOptions withNameResolver(NameResolver resolver) {
        Objects.requireNonNull(resolver, "resolver");
        return with(v -> v.resolver = resolver);
    }

    /** Sets a listener that is notified when each request completes. By default there is none. */
    public ClientOptions withRequestListener(RequestListener listener) {
        Objects.requireNonNull(listener, "listener");
        return with(v -> v.listener = listener);
    }

    /**
     * Sets the provider of ACLs for znodes created without an explicit one. The default is {@link AclProvider#OPEN}.
     */
    public ClientOptions withAclProvider(AclProvider provider) {
        Objects.requireNonNull(provider, "provider");
        return with(v -> v.aclProvider = provider);
    }

    /** Returns the connect string. */
    public String connectString() {
        return values.connectText;
    }

    /** Returns the prefix of all of this client's paths, or "" for none. */
    public String chroot() {
        return values.connect.chroot();
    }

    /** Returns the session timeout to request. */
    public Duration sessionTimeout() {
        return values.sessionTimeout;
    }

    /** Returns the timeout of one connection attempt. */
    public Duration connectTimeout() {
        return values.connectTimeout;
    }

    /** Returns the timeout of each request. */
    public Duration operationTimeout() {
        return values.operationTimeout;
    }

    /** Returns the timeout for each phase of closing the client. */
    public Duration closeTimeout() {
        return values.closeTimeout;
    }

    /** Returns the initial backoff after a failed round of connection attempts. */
    public Duration minBackoff() {
        return values.minBackoff;
    }

    /** Returns the maximum backoff after a failed round of connection attempts. */
    public Duration maxBackoff() {
        return values.maxBackoff;
    }

    /** Returns the maximum number of requests in flight. */
    public int maxInFlight() {
        return values.maxInFlight;
    }

    /** Returns what happens to a request when too many are in flight. */
    public OverloadPolicy overloadPolicy() {
        return values.overloadPolicy;
    }

    /** Returns the maximum size of a request or reply in bytes. */
    public int maxFrameBytes() {
        return values.maxFrameBytes;
    }

    /** Returns whether the client may connect to a server without a quorum. */
    public boolean readOnlyAllowed() {
        return values.readOnlyAllowed;
    }

    /** Returns the credentials. */
    public List<AuthInfo> auth() {
        return List.copyOf(values.auth);
    }

    /** Returns whether the client tries the servers in random order. */
    public boolean shuffledServers() {
        return values.shuffled;
    }

    /** Returns the TLS options, or null if TLS is disabled. */
    public @Nullable TlsOptions tls() {
        return values.tls;
    }

    /** Returns the SASL options, or null if SASL is disabled. */
    public @Nullable SaslOptions sasl() {
        return values.sasl;
    }

    /** Returns the host name resolver. */
    NameResolver nameResolver() {
        return values.resolver;
    }

    /** Returns the ACL provider. */
    public AclProvider aclProvider() {
        return values.aclProvider;
    }

    /** Returns the request listener, or null if there is none. */
    public @Nullable RequestListener requestListener() {
        return values.listener;
    }

    /** Returns the host provider, or null if the connect string lists the servers. */
    public @Nullable HostProvider hostProvider() {
        return values.connect.provider();
    }

    /** Returns the servers of the connect string, or an empty list if they come from a {@link HostProvider}. */
    public List<ServerAddress> servers() {
        return values.connect.servers();
    }

    /**
     * Returns the servers of the connect string, or else asks the host provider, which may block.
     *
     * @throws IllegalStateException if no server is found
     */
    @InternalApi
    public List<ServerAddress> lookUpServers() {
        HostProvider provider = hostProvider();
        List<ServerAddress> found = provider == null ? servers() : provider.servers();
        if (found.isEmpty()) {
            throw new IllegalStateException("found no servers for " + connectString());
        }
        return found;
    }

    ClientOptions withServers(String connectString) {
        return with(v -> {
            v.connect = ConnectString.parse(connectString);
            v.connectText = connectString;
        });
    }

    private ClientOptions with(Consumer<Values> change) {
        Values copy = new Values(values);
        change.accept(copy);
        return new ClientOptions(copy);
    }

    /** Returns a description that omits the credentials. */
    @Override
    public String toString() {
        return "ClientOptions[" + values.connectText + ", sessionTimeout="
                + Durations.format(values.sessionTimeout) + ", connectTimeout="
                + Durations.format(values.connectTimeout) + ", operationTimeout="
                + Durations.format(values.operationTimeout) + ", maxInFlight=" + values.maxInFlight + ", auth="
                + values.auth + "]";
    }

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values {
        ConnectString connect;
        String connectText;
        Duration sessionTimeout = Duration.ofSeconds(20);
        Duration connectTimeout = Duration.ofSeconds(5);
        Duration operationTimeout = Duration.ofSeconds(15);
        Duration closeTimeout = Duration.ofSeconds(5);
        Duration minBackoff = Duration.ofMillis(50);
        Duration maxBackoff = Duration.ofSeconds(1);
        int maxInFlight = 8_192;
        OverloadPolicy overloadPolicy = OverloadPolicy.FAIL;
        int maxFrameBytes = FrameLimits.DEFAULT_FRAME_BYTES_MAX;
        boolean readOnlyAllowed;
        boolean shuffled = true;
        final List<AuthInfo> auth = new ArrayList<>();

        NameResolver resolver = NameResolver.PLATFORM;
        AclProvider aclProvider = AclProvider.OPEN;

        @Nullable
        RequestListener listener;

        @Nullable
        TlsOptions tls;

        @Nullable
        SaslOptions sasl;

        Values(ConnectString connect, String connectText) {
            this.connect = connect;
            this.connectText = connectText;
        }

        Values(Values that) {
            connect = that.connect;
            connectText = that.connectText;
            sessionTimeout = that.sessionTimeout;
            connectTimeout = that.connectTimeout;
            operationTimeout = that.operationTimeout;
            closeTimeout = that.closeTimeout;
            minBackoff = that.minBackoff;
            maxBackoff = that.maxBackoff;
            maxInFlight = that.maxInFlight;
            overloadPolicy = that.overloadPolicy;
            maxFrameBytes = that.maxFrameBytes;
            readOnlyAllowed = that.readOnlyAllowed;
            shuffled = that.shuffled;
            auth.addAll(that.auth);
            tls = that.tls;
            listener = that.listener;
            sasl = that.sasl;
            resolver = that.resolver;
            aclProvider = that.aclProvider;
        }
    }
}
