package dev.baton.client;

import dev.baton.wire.session.FrameLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options of a {@link BatonClient}. Immutable: each {@code with} method returns a changed copy. A wrong value causes an
 * {@link IllegalArgumentException} with the allowed range.
 */
public final class ClientOptions {
    private static final Duration MILLI = Duration.ofMillis(1);
    private static final Duration DAY = Duration.ofDays(1);

    /**
     * The default options. Their server is {@code localhost:2181}, see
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
     * @param connectString {@code host:port,host:port/chroot}; the default port is 2181; an IPv6 address needs brackets
     */
    public static ClientOptions of(String connectString) {
        return new ClientOptions(new Values(ConnectString.parse(connectString), connectString));
    }

    /**
     * Returns the default options for servers that a provider finds at run time.
     *
     * @param hosts the client calls it with each attempt to connect
     * @param chroot the prefix of all paths of this client, or "" for none
     */
    public static ClientOptions of(HostProvider hosts, String chroot) {
        Objects.requireNonNull(hosts, "hosts");
        String prefix = chroot.equals("/") ? "" : chroot;
        if (!prefix.isEmpty()) {
            OptionChecks.path(prefix);
        }
        return new ClientOptions(new Values(new ConnectString(List.of(), prefix), hosts + prefix))
                .with(v -> v.hostProvider = hosts);
    }

    /** Sets the session timeout to request. The server may grant another one. Default is 20 s. */
    public ClientOptions withSessionTimeout(Duration timeout) {
        OptionChecks.between("sessionTimeout", timeout, Duration.ofMillis(100), DAY);
        return with(v -> v.sessionTimeout = timeout);
    }

    /**
     * Sets the maximum time for one attempt to connect to one server, including TLS and the session handshake. Default
     * is 5 s.
     *
     * <p>With several servers, an attempt gets at most an equal share of the session timeout. The client leaves a
     * server earlier if it accepts the connection but does not reply to the handshake.
     */
    public ClientOptions withConnectTimeout(Duration timeout) {
        OptionChecks.between("connectTimeout", timeout, MILLI, DAY);
        return with(v -> v.connectTimeout = timeout);
    }

    /** Sets the timeout of each request; {@link BatonClient#withTimeout} changes it for a view. Default is 15 s. */
    public ClientOptions withOperationTimeout(Duration timeout) {
        OptionChecks.between("operationTimeout", timeout, MILLI, DAY);
        return with(v -> v.operationTimeout = timeout);
    }

    /** Sets the maximum time in which closing looks for a server and waits for its confirmation. Default is 2 s. */
    public ClientOptions withCloseTimeout(Duration timeout) {
        OptionChecks.between("closeTimeout", timeout, MILLI, DAY);
        return with(v -> v.closeTimeout = timeout);
    }

    /**
     * Sets the pause after an attempt to connect to all servers. It begins at {@code min} and doubles up to
     * {@code max}, with jitter. Default is 50 ms to 1 s.
     */
    public ClientOptions withBackoff(Duration min, Duration max) {
        OptionChecks.between("backoff min", min, MILLI, DAY);
        OptionChecks.between("backoff max", max, min, DAY);
        return with(v -> {
            v.minBackoff = min;
            v.maxBackoff = max;
        });
    }

    /** Sets the maximum number of requests without a reply. Default is 8192. */
    public ClientOptions withMaxInFlight(int maxInFlight) {
        OptionChecks.between("maxInFlight", maxInFlight, 1, 1 << 20);
        return with(v -> v.maxInFlight = maxInFlight);
    }

    /**
     * Sets what a request does when the maximum of {@link #withMaxInFlight} is reached. Default is
     * {@link OverloadPolicy#FAIL}.
     */
    public ClientOptions withOverloadPolicy(OverloadPolicy policy) {
        Objects.requireNonNull(policy, "policy");
        return with(v -> v.overloadPolicy = policy);
    }

    /**
     * Sets the maximum size of a request or reply, as {@code jute.maxbuffer} does in Apache ZooKeeper. Default is
     * 1,048,575 bytes.
     */
    public ClientOptions withMaxFrameBytes(int maxFrameBytes) {
        OptionChecks.between("maxFrameBytes", maxFrameBytes, 1_024, 1 << 30);
        return with(v -> v.maxFrameBytes = maxFrameBytes);
    }

    /**
     * Sets whether the client may connect to a server that has lost its quorum and serves only reads. Default is false.
     */
    public ClientOptions withReadOnlyAllowed(boolean allowed) {
        return with(v -> v.readOnlyAllowed = allowed);
    }

    /** Adds credentials, which the client sends on each connection. */
    public ClientOptions withAuth(AuthInfo auth) {
        Objects.requireNonNull(auth, "auth");
        return with(v -> v.auth.add(auth));
    }

    /** Adds credentials, which the client sends on each connection. */
    public ClientOptions withAuth(String scheme, byte[] credentials) {
        return withAuth(AuthInfo.of(scheme, credentials));
    }

    /**
     * Sets the executor that runs callbacks: watchers, listeners and the code after futures. The client gives it one
     * task at a time, so any executor is suitable. Default are daemon threads that all clients share.
     */
    ClientOptions withCallbackExecutor(Executor executor) {
        Objects.requireNonNull(executor, "executor");
        return with(v -> v.callbackExecutor = executor);
    }

    /** Sets whether the client tries the servers in random order, which spreads clients over them. Default is true. */
    public ClientOptions withShuffledServers(boolean shuffled) {
        return with(v -> v.shuffled = shuffled);
    }

    /** Uses TLS on each connection. */
    public ClientOptions withTls(TlsOptions tls) {
        Objects.requireNonNull(tls, "tls");
        return with(v -> v.tls = tls);
    }

    /** Uses SASL authentication on each connection. */
    public ClientOptions withSasl(SaslOptions sasl) {
        Objects.requireNonNull(sasl, "sasl");
        return with(v -> v.sasl = sasl);
    }

    /** Sets the resolver for host names. Default is {@link NameResolver#PLATFORM}. */
    ClientOptions withNameResolver(NameResolver resolver) {
        Objects.requireNonNull(resolver, "resolver");
        return with(v -> v.resolver = resolver);
    }

    /** Sets a listener that receives the end of each request. Default is none. */
    public ClientOptions withRequestListener(RequestListener listener) {
        Objects.requireNonNull(listener, "listener");
        return with(v -> v.listener = listener);
    }

    /** Sets the ACL of znodes that are created without one. Default is {@link AclProvider#OPEN}. */
    public ClientOptions withAclProvider(AclProvider provider) {
        Objects.requireNonNull(provider, "provider");
        return with(v -> v.aclProvider = provider);
    }

    /** Returns the connect string. */
    public String connectString() {
        return values.connectText;
    }

    /** Returns the prefix of all paths of this client, or "" for none. */
    public String chroot() {
        return values.connect.chroot();
    }

    /** Returns the session timeout to request. */
    public Duration sessionTimeout() {
        return values.sessionTimeout;
    }

    /** Returns the maximum time for one attempt to connect. */
    public Duration connectTimeout() {
        return values.connectTimeout;
    }

    /** Returns the timeout of each request. */
    public Duration operationTimeout() {
        return values.operationTimeout;
    }

    /** Returns the maximum time for closing. */
    public Duration closeTimeout() {
        return values.closeTimeout;
    }

    /** Returns the first pause after an attempt to connect to all servers. */
    public Duration minBackoff() {
        return values.minBackoff;
    }

    /** Returns the longest pause after an attempt to connect to all servers. */
    public Duration maxBackoff() {
        return values.maxBackoff;
    }

    /** Returns the maximum number of requests without a reply. */
    public int maxInFlight() {
        return values.maxInFlight;
    }

    /** Returns what a request does when too many are in flight. */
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

    /** Returns the executor for callbacks, or null for the shared threads. */
    @Nullable
    Executor callbackExecutor() {
        return values.callbackExecutor;
    }

    /** Returns whether the client tries the servers in random order. */
    public boolean shuffledServers() {
        return values.shuffled;
    }

    /** Returns the options for TLS, or null for none. */
    public @Nullable TlsOptions tls() {
        return values.tls;
    }

    /** Returns the options for SASL, or null for none. */
    public @Nullable SaslOptions sasl() {
        return values.sasl;
    }

    /** Returns the resolver for host names. */
    NameResolver nameResolver() {
        return values.resolver;
    }

    /** Returns the provider of ACLs. */
    public AclProvider aclProvider() {
        return values.aclProvider;
    }

    /** Returns the listener for requests, or null. */
    public @Nullable RequestListener requestListener() {
        return values.listener;
    }

    /** Returns the provider of servers, or null if the connect string has them. */
    public @Nullable HostProvider hostProvider() {
        return values.hostProvider;
    }

    List<ConnectString.Server> servers() {
        return values.connect.servers();
    }

    ClientOptions withServers(String connectString) {
        return with(v -> {
            v.connect = ConnectString.parse(connectString);
            v.connectText = connectString;
            v.hostProvider = null;
        });
    }

    private ClientOptions with(Consumer<Values> change) {
        Values copy = new Values(values);
        change.accept(copy);
        return new ClientOptions(copy);
    }

    /** Leaves credentials out. */
    @Override
    public String toString() {
        return "ClientOptions[" + values.connectText + ", sessionTimeout=" + values.sessionTimeout + ", connectTimeout="
                + values.connectTimeout + ", operationTimeout=" + values.operationTimeout + ", maxInFlight="
                + values.maxInFlight + ", auth=" + values.auth + "]";
    }

    /** The values. They do not change after an instance of the enclosing class has them. */
    private static final class Values {
        ConnectString connect;
        String connectText;
        Duration sessionTimeout = Duration.ofSeconds(20);
        Duration connectTimeout = Duration.ofSeconds(5);
        Duration operationTimeout = Duration.ofSeconds(15);
        Duration closeTimeout = Duration.ofSeconds(2);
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
        Executor callbackExecutor;

        @Nullable
        RequestListener listener;

        @Nullable
        TlsOptions tls;

        @Nullable
        SaslOptions sasl;

        @Nullable
        HostProvider hostProvider;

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
            callbackExecutor = that.callbackExecutor;
            tls = that.tls;
            listener = that.listener;
            sasl = that.sasl;
            resolver = that.resolver;
            aclProvider = that.aclProvider;
            hostProvider = that.hostProvider;
        }
    }
}
