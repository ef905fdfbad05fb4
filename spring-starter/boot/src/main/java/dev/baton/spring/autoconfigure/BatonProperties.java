package dev.baton.spring.autoconfigure;

import dev.baton.client.OverloadPolicy;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Properties of the client. Editors show these texts.
 *
 * @param connectString Addresses of the servers and an optional path that precedes every path of this application:
 *     host:port,host:port/chroot.
 * @param sessionTimeout Session timeout that the client requests. The server can grant another one.
 * @param connectTimeout Timeout for one connection attempt to one server, including DNS, TLS and the session request.
 * @param operationTimeout Default timeout of requests.
 * @param closeTimeout Time in which the server must confirm the end of the session when the client closes.
 * @param backoff Pause after the client has tried all servers without success.
 * @param maxInFlight Largest number of requests without a reply.
 * @param overloadPolicy Whether a request fails or waits if baton.max-in-flight requests have no reply yet.
 * @param maxFrameSize Size of the largest request and reply. Corresponds to jute.maxbuffer of ZooKeeper.
 * @param readOnlyAllowed Whether the client also connects to a server that has no quorum and only serves reads.
 * @param shuffleServers Whether the client tries the servers in random order. This distributes the clients over the
 *     servers.
 * @param auth Credentials that the client sends on each connection.
 * @param ssl Encryption of the connections to the servers.
 * @param startup Whether the start of the application waits for a session (wait) or not (background).
 * @param startupTimeout Longest time that the start of the application waits for a session with baton.startup=wait.
 */
@ConfigurationProperties("baton")
public record BatonProperties(
        @DefaultValue("localhost:2181") String connectString,
        @DefaultValue("20s") Duration sessionTimeout,
        @DefaultValue("5s") Duration connectTimeout,
        @DefaultValue("15s") Duration operationTimeout,
        @DefaultValue("2s") Duration closeTimeout,
        @DefaultValue Backoff backoff,
        @DefaultValue("8192") int maxInFlight,
        @DefaultValue("fail") OverloadPolicy overloadPolicy,
        @DefaultValue("1048575B") DataSize maxFrameSize,
        @DefaultValue("false") boolean readOnlyAllowed,
        @DefaultValue("true") boolean shuffleServers,
        @DefaultValue List<Auth> auth,
        @DefaultValue Ssl ssl,
        @DefaultValue("background") StartupMode startup,
        @DefaultValue("10s") Duration startupTimeout) {

    /**
     * Pause after the client has tried all servers without success. It doubles each time, with jitter.
     *
     * @param min First pause after the client has tried all servers without success.
     * @param max Longest pause after the client has tried all servers without success.
     */
    public record Backoff(
            @DefaultValue("50ms") Duration min,
            @DefaultValue("1s") Duration max) {}

    /**
     * The credentials for one authentication scheme.
     *
     * @param scheme Authentication scheme, for example digest.
     * @param credentials Credentials in the format of the scheme: user:password for digest. They never appear in logs.
     */
    public record Auth(
            @DefaultValue("digest") String scheme, @Nullable String credentials) {
        @Override
        public String toString() {
            return "Auth[" + scheme + ", ***]";
        }
    }

    /**
     * Encryption of the connections to the servers.
     *
     * @param enabled Whether the client uses TLS. The default is true if baton.ssl.bundle is set.
     * @param bundle Name of the SSL bundle (spring.ssl.bundle.*) with the trusted certificates. It also contains the
     *     application's own certificate if the servers ask for one. After a reload of the bundle, new connections use
     *     its new content.
     * @param verifyHostname Whether the certificate of a server must contain the host name in the connect string.
     */
    public record Ssl(
            @Nullable Boolean enabled,
            @Nullable String bundle,
            @DefaultValue("true") boolean verifyHostname) {
        /** Returns whether the client uses TLS. */
        boolean isOn() {
            return enabled != null ? enabled : bundle != null;
        }
    }
}
