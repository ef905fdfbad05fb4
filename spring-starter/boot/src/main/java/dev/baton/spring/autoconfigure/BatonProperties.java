package dev.baton.spring.autoconfigure;

import dev.baton.client.OverloadPolicy;
import dev.baton.data.InternalApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for the client. The descriptions become configuration metadata.
 *
 * @param connectString Server addresses and an optional chroot that is prepended to all paths:
 *     host:port,host:port/chroot, or dns-srv://name/chroot for the servers in DNS SRV records.
 * @param sessionTimeout Session timeout to request. The server may negotiate a different value.
 * @param connectTimeout Timeout for connecting to a server, including DNS and TLS, and again for the session
 *     request.
 * @param operationTimeout Default timeout for requests.
 * @param closeTimeout Maximum time that closing the client waits for threads that work under a lock or a leadership, and
 *     then again for the server to close the session.
 * @param backoff Delay before retrying after all servers have been tried without success.
 * @param maxInFlight Maximum number of outstanding requests.
 * @param overloadPolicy Whether a request fails or waits when baton.max-in-flight requests are already outstanding.
 * @param maxFrameSize Maximum size of a request or reply. Corresponds to ZooKeeper's jute.maxbuffer.
 * @param readOnlyAllowed Whether the client may connect to a read-only server, which has no quorum.
 * @param shuffleServers Whether to try the servers in random order, which spreads clients across the ensemble.
 * @param auth Credentials that the client sends on each connection.
 * @param sasl SASL authentication, with a password or Kerberos.
 * @param acl ACL of the znodes that the client creates. Each entry is scheme:id:permissions, for example
 *     sasl:orders:cdrwa, or auth::cdrwa for the identities of this client. By default, everyone has all permissions.
 * @param ssl TLS settings for connections to the servers.
 * @param startup Whether application startup waits for a session (wait) or not (background).
 * @param startupTimeout Maximum time that startup waits for a session with baton.startup=wait.
 * @param scope Namespace for jobs and elections. Applications with the same scope share them. The
 *     default is spring.application.name. Locks are not scoped.
 */
@ConfigurationProperties("baton")
@InternalApi
public record BatonProperties(
        @DefaultValue("localhost:2181") String connectString,
        @DefaultValue("20s") Duration sessionTimeout,
        @DefaultValue("5s") Duration connectTimeout,
        @DefaultValue("15s") Duration operationTimeout,
        @DefaultValue("5s") Duration closeTimeout,
        @DefaultValue Backoff backoff,
        @DefaultValue("8192") int maxInFlight,
        @DefaultValue("fail") OverloadPolicy overloadPolicy,
        @DefaultValue("1048575B") DataSize maxFrameSize,
        @DefaultValue("false") boolean readOnlyAllowed,
        @DefaultValue("true") boolean shuffleServers,
        @DefaultValue List<Auth> auth,
        @DefaultValue Sasl sasl,
        @DefaultValue List<String> acl,
        @DefaultValue Ssl ssl,
        @DefaultValue("background") StartupMode startup,
        @DefaultValue("10s") Duration startupTimeout,
        @Nullable String scope) {

    /**
     * Delay before retrying after all servers have been tried without success. It doubles each time, with jitter.
     *
     * @param min Initial delay before retrying after all servers have been tried without success.
     * @param max Maximum delay before retrying after all servers have been tried without success.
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
     * SASL authentication. Set either the user name and password, or the Kerberos properties.
     *
     * @param username User name for SASL with DIGEST-MD5.
     * @param password Password for SASL with DIGEST-MD5. It never appears in logs.
     * @param kerberos Kerberos authentication.
     */
    public record Sasl(
            @Nullable String username,
            @Nullable String password,
            @DefaultValue Kerberos kerberos) {
        @Override
        public String toString() {
            return "Sasl[" + username + ", ***, " + kerberos + "]";
        }
    }

    /**
     * Kerberos authentication. Set either the principal and the keytab, or use the ticket cache.
     *
     * @param principal Kerberos principal of this application, for example orders@EXAMPLE.COM.
     * @param keytab Keytab file with the key of the Kerberos principal.
     * @param ticketCache Whether to log in with the Kerberos ticket cache, as populated by kinit.
     */
    public record Kerberos(
            @Nullable String principal,
            @Nullable Path keytab,
            @DefaultValue("false") boolean ticketCache) {}

    /**
     * TLS settings for connections to the servers.
     *
     * @param enabled Whether the client uses TLS. The default is true if baton.ssl.bundle is set.
     * @param bundle Name of the SSL bundle (spring.ssl.bundle.*) with the trusted certificates. It also contains the
     *     application's own certificate if the servers require one. When the bundle is reloaded, new connections use
     *     the new certificates.
     * @param verifyHostname Whether the server certificate must match the host name in the connect string.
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
