package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.ClientAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A member as listed in the ensemble's configuration.
 *
 * @param client the address for clients, or null if the configuration does not contain it
 */
public record Member(EnsembleMember entry, @Nullable ServerAddress client) {
    private static final Pattern LINE = Pattern.compile("server\\.(" + EnsembleMember.ID_FORM + ")=(.*)");
    private static final List<String> WILDCARDS = List.of("", "0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    /**
     * Parses a line {@code server.N=host:port:port:role;address:port}.
     *
     * @throws IllegalArgumentException if the line is invalid; the message shows the expected format
     */
    public static Member parse(String line) {
        Matcher parts = LINE.matcher(line.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException("Cannot parse member '" + line
                    + "': expected server.N=host:quorumPort:electionPort[:participant|:observer];clientPort.");
        }
        EnsembleMember entry = EnsembleMember.parse(Long.parseLong(parts.group(1)), parts.group(2));
        return new Member(entry, resolve(entry, entry.anyClient()));
    }

    private static @Nullable ServerAddress resolve(EnsembleMember entry, ClientAddress listed) {
        String host = WILDCARDS.contains(listed.host()) ? entry.host() : listed.host();
        return listed.isPresent() ? new ServerAddress(host, listed.port()) : null;
    }

    /** Returns the TLS address if it is wanted and the configuration contains it, and otherwise {@link #client()}. */
    public @Nullable ServerAddress clientFor(boolean tls) {
        return tls && entry.secureClient().isPresent() && !hasWildcardHost()
                ? resolve(entry, entry.secureClient())
                : client;
    }

    public long id() {
        return entry.serverId();
    }

    public boolean voter() {
        return entry.voter();
    }

    /** Returns the member's {@code server.N} line. */
    public String line() {
        return entry.toString();
    }

    /**
     * Returns the member that accepts clients at an address, or null if the list does not tell. The host alone decides if
     * the port is not listed, as is usual with TLS.
     *
     * @param reportedId the ID that the server reports, which decides among the members on one machine, or -1
     */
    static @Nullable Member at(ServerAddress server, List<Member> list, boolean tls, long reportedId) {
        List<Member> candidates = new ArrayList<>();
        for (Member member : list) {
            ServerAddress client = member.clientFor(tls);
            boolean lacksTlsPort = tls && !member.entry.secureClient().isPresent();
            if (server.equals(client)) {
                return member;
            }
            if ((client == null || lacksTlsPort || client.port() == server.port())
                    && server.sharesMachineWith(new ServerAddress(member.hostForClients(), server.port()))) {
                candidates.add(member);
            }
        }
        if (candidates.size() > 1) {
            candidates.removeIf(member -> reportedId >= 0
                    ? member.id() != reportedId
                    : !member.hostForClients().equals(server.host()));
        }
        return candidates.size() == 1 ? candidates.get(0) : null;
    }

    /** Returns a copy with a client address that its configuration line does not contain. */
    public Member withClient(ServerAddress address) {
        return new Member(entry, address);
    }

    /**
     * Returns this member as another machine must address it. A server may list itself with a wildcard host, as is common
     * in containers, which would otherwise refer to this machine.
     *
     * @param source the server that has sent the list
     */
    Member listedBy(ServerAddress source) {
        return WILDCARDS.contains(hostForClients()) ? withClient(source) : this;
    }

    /** Returns whether the host is a wildcard address, as is common in a member's entry for itself. */
    boolean hasWildcardHost() {
        return WILDCARDS.contains(entry.host());
    }

    /** Returns the host where the member accepts clients. */
    String hostForClients() {
        return client == null ? entry.host() : client.host();
    }

    /** Parses the members from a configuration, ignoring its other lines. */
    public static List<Member> ofConfig(String config) {
        return config.lines()
                .filter(line -> line.startsWith("server."))
                .map(Member::parse)
                .toList();
    }
}
