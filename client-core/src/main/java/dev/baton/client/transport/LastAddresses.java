package dev.baton.client.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Falls back to a host's last known addresses during a DNS outage, which would otherwise cost the client its session
 * although the servers are running. There is no fallback if a name server answers that the host has no address, because
 * the old addresses may belong to another ensemble by now. Thread-safe.
 */
public final class LastAddresses implements NameLookup {
    /** The glibc and musl messages for EAI_AGAIN, a DNS outage. Java offers no other way to recognize it. */
    private static final List<String> TEMPORARY = List.of("Temporary failure in name resolution", "Try again");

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
            String text = String.valueOf(e.getMessage());
            if (TEMPORARY.stream().anyMatch(text::endsWith)) {
                undecided.add(host);
            } else if (!text.equals(host)) {
                // The name server has answered that the host does not exist, so stop using its last known addresses. An
                // exception whose message is just the host name is not such an answer: the JDK is replaying the
                // previous failure, which it caches for ten seconds.
                undecided.remove(host);
            }
            List<InetAddress> known = last.get(host);
            if (known == null || !undecided.contains(host)) {
                throw e;
            }
            return known;
        }
    }
}
