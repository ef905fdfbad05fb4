package dev.baton.client.session;

import dev.baton.wire.op.Auth;
import java.util.List;

/**
 * The configuration of a {@link SessionMachine}.
 *
 * @param hosts the servers in the order in which to try them; empty if {@link SessionInput.Hosts} supplies them before
 *     the start
 * @param sessionTimeoutMillis the session timeout to request
 * @param connectTimeoutNanos the timeout for connecting, and for the handshake after it
 * @param backoffMinNanos the backoff after the first failed round over all hosts
 * @param backoffMaxNanos the maximum backoff
 * @param closeTimeoutNanos how long closing may take to reach a server and get its confirmation
 * @param maxFrameBytes the maximum size of a request frame
 * @param readOnlyAllowed whether to accept a server without a quorum
 * @param chroot the prefix to strip from event paths
 * @param auth the credentials to send on every connection
 * @param sasl whether every connection starts with a SASL exchange
 * @param rebalanceNanos the average interval between moves to another server, or {@link Long#MAX_VALUE} for never. Only
 *     the simulator and tests set it
 * @param seed the random seed for jitter
 */
public record SessionConfig(
        List<HostPort> hosts,
        int sessionTimeoutMillis,
        long connectTimeoutNanos,
        long backoffMinNanos,
        long backoffMaxNanos,
        long closeTimeoutNanos,
        int maxFrameBytes,
        boolean readOnlyAllowed,
        Chroot chroot,
        List<Auth.Request> auth,
        boolean sasl,
        long rebalanceNanos,
        long seed) {
    public SessionConfig {
        hosts = List.copyOf(hosts);
        auth = List.copyOf(auth);
    }
}
