package dev.baton.server.monitoring;

import dev.baton.server.health.Condition;
import dev.baton.server.health.Presence;
import dev.baton.server.zab.wire.SideMessage;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges health reports on the quorum connections. A report is sent only when it changes, so it remains valid for as
 * long as its sender is heard from. The caller must check that before it uses a report.
 *
 * @protocol quorum-wire.md#packets-that-only-baton-has
 */
final class HealthExchange {
    private static final long PRESENCE_MASK = 0x7f;
    private static final long HAS_CONDITIONS = 0x80;
    private static final long FIRST_CONDITION = 0x100;
    private static final List<Presence> PRESENCES = List.of(Presence.values());

    /**
     * The state of one member in a health report.
     *
     * @param conditions the member's conditions, or null if they are unknown
     */
    record State(Presence presence, @Nullable Set<Condition> conditions) {
        long encode() {
            long bits = presence.ordinal();
            if (conditions != null) {
                bits |= HAS_CONDITIONS;
                for (Condition condition : conditions) {
                    bits |= FIRST_CONDITION << condition.number();
                }
            }
            return bits;
        }

        /** Decodes a member's state, tolerating conditions and presence values added by later versions. */
        static State decode(long bits) {
            Set<Condition> conditions = new TreeSet<>();
            for (Condition condition : Condition.all()) {
                if ((bits & (FIRST_CONDITION << condition.number())) != 0) {
                    conditions.add(condition);
                }
            }
            int presence = (int) (bits & PRESENCE_MASK);
            return new State(
                    presence < PRESENCES.size() ? PRESENCES.get(presence) : Presence.UNKNOWN,
                    (bits & HAS_CONDITIONS) == 0 ? null : conditions);
        }
    }

    private final MonitoredServer server;

    /** The last report from each peer, and the last one sent to it, on its current connection. */
    private final SortedMap<Long, SideMessage.Health> received = new TreeMap<>();

    private final SortedMap<Long, SideMessage.Health> sent = new TreeMap<>();

    HealthExchange(MonitoredServer server) {
        this.server = server;
    }

    /** Sends a report unless the peer already has it. If the peer is congested, a later call sends it. */
    void send(long peer, SortedMap<Long, Long> states) {
        SideMessage.Health report = new SideMessage.Health(states);
        if (!report.equals(sent.get(peer)) && server.offer(peer, report)) {
            sent.put(peer, report);
        }
    }

    void received(long peer, SideMessage.Health report) {
        received.put(peer, report);
    }

    /** Returns what a peer has last reported about a member, or null if it has reported nothing. */
    @Nullable
    State reported(long peer, long member) {
        SideMessage.Health report = received.get(peer);
        Long bits = report == null ? null : report.states().get(member);
        return bits == null ? null : State.decode(bits);
    }

    /** Discards the reports exchanged with a peer whose connection has closed. */
    void forget(long peer) {
        received.remove(peer);
        sent.remove(peer);
    }

    /** Discards the reports exchanged with all peers. */
    void clear() {
        received.clear();
        sent.clear();
    }
}
