package dev.baton.server.prepare;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the new configuration from a client's {@code reconfig} request. */
final class ReconfigParser {
    private static final String SERVER = "server.";

    private ReconfigParser() {}

    /**
     * Parses a complete member list, with entries separated by commas or newlines. The low byte of a new member's
     * server ID must differ from those of all current members.
     *
     * @throws IllegalArgumentException if the text is not a valid list
     */
    static EnsembleConfig absolute(EnsembleConfig present, String newMembers, long version) {
        EnsembleConfig next =
                EnsembleConfig.parse(newMembers.replace(',', '\n')).withVersion(version);
        return checked(present, next);
    }

    /**
     * Validates the server IDs of both lists together, since a removed member still has clients during the change. Also
     * checks that the configuration survives a round trip through its text, which a host name with a line break would
     * not.
     */
    private static EnsembleConfig checked(EnsembleConfig present, EnsembleConfig next) {
        SortedSet<Long> all = new TreeSet<>(present.members().keySet());
        all.addAll(next.members().keySet());
        EnsembleConfig.checkServerIds(all);
        for (EnsembleMember member : next.members().values()) {
            if (member.clientPort() > 0
                    && member.clientPort() == member.secureClient().port()) {
                throw new IllegalArgumentException(member + " has the same port for plaintext and TLS");
            }
        }
        if (!EnsembleConfig.parse(next.text()).equals(next)) {
            throw new IllegalArgumentException("a host name contains characters that are not valid in a configuration");
        }
        return next;
    }

    /**
     * Returns the current list with some members removed and others added. Unknown IDs in {@code leaving} are ignored,
     * and a joining member replaces the one with the same ID. The low byte of a new member's ID must differ from those
     * of all current members.
     *
     * @param joining {@code server.N=...} entries with a client port, separated by commas
     * @param leaving server IDs, separated by commas
     * @throws NumberFormatException if a server ID in {@code joining} or {@code leaving} is not a number
     * @throws IllegalArgumentException if the current list has groups, an entry is malformed, or two members would
     *     share an address
     */
    static EnsembleConfig incremental(
            EnsembleConfig present, @Nullable String joining, @Nullable String leaving, long version) {
        if (!present.groups().isEmpty()) {
            throw new IllegalArgumentException(
                    "an ensemble with groups cannot be reconfigured incrementally: specify all members");
        }
        SortedMap<Long, EnsembleMember> next = new TreeMap<>(present.members());
        for (String id : parts(leaving)) {
            next.remove(Long.parseLong(id));
        }
        for (String entry : parts(joining)) {
            EnsembleMember joiner = joiner(entry);
            next.remove(joiner.serverId());
            for (EnsembleMember other : next.values()) {
                if (endpoints(joiner).stream().anyMatch(endpoints(other)::contains)) {
                    throw new IllegalArgumentException(joiner + " shares an address with " + other);
                }
            }
            next.put(joiner.serverId(), joiner);
        }
        return checked(present, EnsembleConfig.of(next.values()).withVersion(version));
    }

    /** Returns the member's host and port pairs, which must be unique within the ensemble. */
    private static List<String> endpoints(EnsembleMember member) {
        List<String> all = new ArrayList<>();
        for (EnsembleMember.Address address : member.addresses()) {
            for (int port : new int[] {address.quorumPort(), address.electionPort()}) {
                if (port != 0) {
                    all.add(address.host() + " " + port);
                }
            }
        }
        for (EnsembleMember.ClientAddress client : List.of(member.client(), member.secureClient())) {
            if (client.port() > 0 && !client.host().isEmpty()) {
                all.add(client.host() + " " + client.port());
            }
        }
        return all;
    }

    private static String[] parts(@Nullable String list) {
        return list == null
                ? new String[0]
                : Arrays.stream(list.split(","))
                        .map(String::trim)
                        .filter(part -> !part.isEmpty())
                        .toArray(String[]::new);
    }

    /** @throws NumberFormatException if the server ID is not a number, which clients see as a different error code */
    private static EnsembleMember joiner(String entry) {
        int equals = entry.indexOf('=');
        String key = equals < 0 ? entry : entry.substring(0, equals).trim();
        if (equals < 0 || !key.startsWith(SERVER)) {
            throw new IllegalArgumentException("'" + entry + "' is not a server entry");
        }
        long id = Long.parseLong(key.substring(SERVER.length()));
        EnsembleMember joiner =
                EnsembleMember.parse(id, entry.substring(equals + 1).trim());
        if (!joiner.anyClient().isPresent()) {
            throw new IllegalArgumentException(entry + " has no client port");
        }
        return joiner;
    }
}
