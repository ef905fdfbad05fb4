package dev.baton.server.net.peer;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.quorum.Membership;
import dev.baton.server.zab.EnsembleConfigChange;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts configurations into the addresses of the members. */
final class PeerAddresses {
    private PeerAddresses() {}

    /**
     * Returns the addresses of all members in the active and the proposed configuration. If they differ, the active one
     * counts.
     */
    static SortedMap<Long, PeerSettings.Address> addresses(EnsembleConfigChange change) {
        SortedMap<Long, PeerSettings.Address> addresses = new TreeMap<>();
        Membership pending = change.pending();
        if (pending != null) {
            add(pending, addresses);
        }
        add(change.active(), addresses);
        return addresses;
    }

    /** Returns the addresses in the proposed configuration, or an empty map if there is none. */
    static SortedMap<Long, PeerSettings.Address> proposedAddresses(EnsembleConfigChange change) {
        SortedMap<Long, PeerSettings.Address> addresses = new TreeMap<>();
        Membership pending = change.pending();
        if (pending != null) {
            add(pending, addresses);
        }
        return addresses;
    }

    private static void add(Membership membership, SortedMap<Long, PeerSettings.Address> addresses) {
        for (EnsembleMember entry :
                EnsembleConfig.parse(membership.text()).members().values()) {
            addresses.put(
                    entry.id(),
                    new PeerSettings.Address(entry.host(), entry.quorumPort(), entry.electionPort(), entry.voter()));
        }
    }
}
