package dev.baton.server.net.peer;

import dev.baton.server.zab.election.Notification;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores addresses that members send and that differ from this server's file. Each vote contains the list in the file
 * of its sender. After a member has moved, its own file may be the only correct one.
 */
final class ToldAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(ToldAddresses.class);

    private final Map<Long, String> texts = new HashMap<>();
    private final Map<Long, PeerSettings.Address> elsewhere = new HashMap<>();

    /** Stores the list that a member has sent. */
    void hear(long peer, String list, PeerSettings settings) {
        if (list.equals(texts.put(peer, list)) || !settings.isPeer(peer)) {
            return;
        }
        PeerSettings.Address listed = settings.addressOf(peer);
        PeerSettings.Address told = own(peer, list);
        if (told == null || isSamePlace(told, listed)) {
            elsewhere.remove(peer);
            return;
        }
        elsewhere.put(peer, told);
        LOG.warn(
                "member {} says that it is reached at {}:{}, and this server's file has it at {}:{}. Both are tried;"
                        + " correct the file",
                peer,
                told.host(),
                told.quorumPort(),
                listed.host(),
                listed.quorumPort());
    }

    private static PeerSettings.@Nullable Address own(long peer, String list) {
        PeerSettings.Address own =
                PeerSettings.addresses(Notification.parseConfig(list)).get(peer);
        return own == null || own.host().equals("0.0.0.0") || own.host().equals("::") ? null : own;
    }

    private static boolean isSamePlace(PeerSettings.Address one, PeerSettings.Address other) {
        return one.host().equals(other.host()) && one.quorumPort() == other.quorumPort();
    }

    /** Returns the address that a member sends for itself, or null if it equals the listed one. */
    PeerSettings.@Nullable Address of(long peer) {
        return elsewhere.get(peer);
    }
}
