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

    /** The number of connections for which an address that is passed over comes last. */
    private static final int TURNS_SKIPPED = 6;

    private final Map<InetAddress, Long> lastTurns = new LinkedHashMap<>();
    private long turn;

    /** Records a connection to an address, which now comes after the others. */
    void reached(InetAddress address) {
        setLastTurn(address, ++turn);
    }

    /** Records that the client has left an address or is still waiting for it, usually because it is silent. */
    void passOver(InetAddress address) {
        setLastTurn(address, turn + TURNS_SKIPPED);
    }

    private void setLastTurn(InetAddress address, long lastTurn) {
        lastTurns.put(address, lastTurn);
        if (lastTurns.size() > ADDRESSES_MAX) {
            lastTurns.remove(lastTurns.keySet().iterator().next());
        }
    }

    @Override
    public int compare(InetAddress left, InetAddress right) {
        return Long.compare(lastTurns.getOrDefault(left, 0L), lastTurns.getOrDefault(right, 0L));
    }
}
