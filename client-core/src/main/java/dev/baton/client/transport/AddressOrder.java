package dev.baton.client.transport;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets the addresses behind one name take turns, as the state machine does for the names. Otherwise a server that
 * accepts connections but does not serve them would win every race. Confined to the event loop.
 */
final class AddressOrder implements Comparator<InetAddress> {
    private static final int ADDRESSES_MAX = 64;

    /** The number of connections for which an address that the client has abandoned comes last. */
    private static final int TURNS_SKIPPED = 6;

    private final Map<InetAddress, Long> lastTurns = new LinkedHashMap<>();
    private long turn;

    /** Records a connection to an address, which now comes after the others. */
    void reached(InetAddress address) {
        lastTurns.put(address, ++turn);
        if (lastTurns.size() > ADDRESSES_MAX) {
            lastTurns.remove(lastTurns.keySet().iterator().next());
        }
    }

    /** Records that the client itself has closed the connection to an address, usually because it was silent. */
    void abandoned(InetAddress address) {
        lastTurns.replace(address, turn + TURNS_SKIPPED);
    }

    @Override
    public int compare(InetAddress left, InetAddress right) {
        return Long.compare(lastTurns.getOrDefault(left, 0L), lastTurns.getOrDefault(right, 0L));
    }
}
