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
     * Reads a complete list of members, with entries separated by commas or newlines. The last byte of a new member's
     * number must differ from those of all present members.
     *
     * @throws IllegalArgumentException if the text is no such list
     */
    static EnsembleConfig absolute(EnsembleConfig present, String newMembers, long version) {
        EnsembleConfig next =
                EnsembleConfig.parse(newMembers.replace(',', '\n')).withVersion(version);
        return checked(present, next);
    }

    /**
     * Checks the numbers of both lists together, since a removed member still has clients during the change. Also
     * checks that the members will read the same configuration from its text. A host with a line break would give them
     * another.
     */
    private static EnsembleConfig checked(EnsembleConfig present, EnsembleConfig next) {
        SortedSet<Long> all = new TreeSet<>(present.members().keySet());
        all.addAll(next.members().keySet());
        EnsembleConfig.checkServerIds(all);
        if (!EnsembleConfig.parse(next.text()).equals(next)) {
            throw new IllegalArgumentException("a host has characters that change the text of the configuration");
        }
        return next;
    }

    /**
     * Returns the present list with some members removed and others added. Unknown numbers in {@code leaving} have no
     * effect. A joining member replaces the one with the same number. The last byte of a new member's number must
     * differ from those of all present members.
     *
     * @param joining {@code server.N=...} entries with all three ports, separated by commas
     * @param leaving numbers, separated by commas
     * @throws NumberFormatException if a member in {@code joining} or {@code leaving} has no number
     * @throws IllegalArgumentException if the present list has groups, an entry has a wrong format, or two members
     *     would share an address
     */
    static EnsembleConfig incremental(
            EnsembleConfig present, @Nullable String joining, @Nullable String leaving, long version) {
        if (!present.groups().isEmpty()) {
            throw new IllegalArgumentException("with groups, all members have to be given");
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

    /** Returns the addresses and ports of a member that no other member can have. */
    private static List<String> endpoints(EnsembleMember member) {
        List<String> all = new ArrayList<>();
        for (EnsembleMember.Address address : member.addresses()) {
            for (int port : new int[] {address.quorumPort(), address.electionPort()}) {
                if (port != 0) {
                    all.add(address.host() + " " + port);
                }
            }
        }
        if (member.clientPort() > 0 && !member.clientHost().isEmpty()) {
            all.add(member.clientHost() + " " + member.clientPort());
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

    /** @throws NumberFormatException if the member has no number. Clients get another error code for this */
    private static EnsembleMember joiner(String entry) {
        int equals = entry.indexOf('=');
        String key = equals < 0 ? entry : entry.substring(0, equals).trim();
        if (equals < 0 || !key.startsWith(SERVER)) {
            throw new IllegalArgumentException("'" + entry + "' is no server entry");
        }
        long id = Long.parseLong(key.substring(SERVER.length()));
        EnsembleMember joiner =
                EnsembleMember.parse(id, entry.substring(equals + 1).trim());
        if (joiner.clientPort() == EnsembleMember.NO_PORT) {
            throw new IllegalArgumentException(entry + " has no port for clients");
        }
        return joiner;
    }
}
