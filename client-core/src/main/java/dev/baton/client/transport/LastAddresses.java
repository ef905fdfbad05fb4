package dev.baton.client.transport;

import dev.baton.wire.host.LookupFailure;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Falls back to a host's last known addresses during a DNS outage, which would otherwise cost the client its session
 * although the servers are running. There is no fallback if a name server answers that the host does not exist, because
 * the old addresses may belong to another ensemble by now. Thread-safe.
 */
public final class LastAddresses implements NameLookup {
    private final NameLookup lookup;
    private final Map<String, List<InetAddress>> last = new ConcurrentHashMap<>();

    /** The hosts whose last lookup failed because of a DNS outage. */
    private final Set<String> undecided = ConcurrentHashMap.newKeySet();

    public LastAddresses(NameLookup lookup) {
        this.lookup = lookup;
    }

    @Override
    public List<InetAddress> addressesOf(String host) throws UnknownHostException {
        try {
            List<InetAddress> found = lookup.addressesOf(host);
            undecided.remove(host);
            last.put(host, found);
            return found;
        } catch (UnknownHostException e) {
            List<InetAddress> known = last.get(host);
            if (known == null) {
                throw e;
            }
            switch (LookupFailure.of(host, e, lookup::addressesOf)) {
                case NO_SUCH_NAME -> undecided.remove(host);
                case UNDECIDED -> undecided.add(host);
                case REPEATED -> {}
            }
            if (!undecided.contains(host)) {
                throw e;
            }
            return known;
        }
    }
}
