package dev.baton.client;

import dev.baton.client.session.Chroot;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.SessionConfig;
import dev.baton.client.transport.DriverConfig;
import dev.baton.client.transport.LastAddresses;
import dev.baton.wire.op.Auth;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts the user's options to the driver's configuration. Servers are shuffled and the random seed is chosen here,
 * which keeps the session state machine deterministic.
 */
final class DriverConfigFactory {
    private DriverConfigFactory() {}

    static DriverConfig of(ClientOptions options) {
        List<HostPort> hosts = hosts(options.servers(), options.shuffledServers());
        RequestListener listener = options.requestListener();
        List<Auth.Request> auth = new ArrayList<>();
        for (AuthInfo info : options.auth()) {
            auth.add(new Auth.Request(0, info.scheme(), info.credentials()));
        }
        SessionConfig session = new SessionConfig(
                hosts,
                (int) options.sessionTimeout().toMillis(),
                options.connectTimeout().toNanos(),
                options.minBackoff().toNanos(),
                options.maxBackoff().toNanos(),
                options.closeTimeout().toNanos(),
                options.maxFrameBytes(),
                options.readOnlyAllowed(),
                new Chroot(options.chroot()),
                auth,
                options.sasl() != null,
                Long.MAX_VALUE,
                ThreadLocalRandom.current().nextLong());
        return new DriverConfig(
                session,
                options.maxInFlight(),
                options.overloadPolicy() == OverloadPolicy.AWAIT,
                new LastAddresses(host -> addressesOf(host, options)),
                options.tls() == null ? null : options.tls().engines(),
                options.sasl() == null ? null : options.sasl().steps(),
                hostSource(options),
                listener == null ? null : listener::onEnd);
    }

    /** Converts server addresses to the state machine's {@code HostPort} values, optionally shuffling them. */
    static List<HostPort> hosts(List<ServerAddress> servers, boolean shuffled) {
        List<HostPort> hosts = new ArrayList<>();
        for (ServerAddress server : servers) {
            hosts.add(new HostPort(server.host(), server.port()));
        }
        if (shuffled) {
            Collections.shuffle(hosts, ThreadLocalRandom.current());
        }
        return hosts;
    }

    /** Shuffles the servers behind one name too, but keeps the resolver's preference for IPv4 or IPv6. */
    private static List<InetAddress> addressesOf(String host, ClientOptions options) throws UnknownHostException {
        List<InetAddress> found = options.nameResolver().addressesOf(host);
        List<InetAddress> addresses = new ArrayList<>(found);
        if (options.shuffledServers()) {
            Collections.shuffle(addresses, ThreadLocalRandom.current());
            addresses.sort(Comparator.comparing(
                    address -> address.getClass() != found.get(0).getClass()));
        }
        return addresses;
    }

    /** Keeps known servers in their existing order, so that an unchanged list is not mistaken for an update. */
    private static @Nullable Supplier<List<HostPort>> hostSource(ClientOptions options) {
        HostProvider provider = options.hostProvider();
        if (provider == null) {
            return null;
        }
        long seed = ThreadLocalRandom.current().nextLong();
        return () -> {
            List<HostPort> hosts = new ArrayList<>();
            for (ServerAddress server : provider.servers()) {
                hosts.add(new HostPort(server.host(), server.port()));
            }
            hosts.sort(Comparator.comparing(HostPort::toString));
            if (options.shuffledServers()) {
                Collections.shuffle(hosts, new Random(seed));
            }
            return hosts;
        };
    }
}
