package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A member as listed in the ensemble's configuration.
 *
 * @param id the N in {@code server.N}
 * @param host the host that other members connect to
 * @param client the address for clients, or null if the configuration does not contain it
 * @param line the member's whole configuration line
 */
public record Member(
        long id,
        String host,
        int quorumPort,
        int electionPort,
        boolean voter,
        @Nullable ServerAddress client,
        String line) {
    private static final Pattern LINE = Pattern.compile("server\\.(\\d{1,18})=(\\[[^]]+]|[^:;|]+):(\\d+):(\\d+)"
            + "(?:\\|[^:;]+:\\d+:\\d+)*(?::(\\w+))?(?:;(?:(.*):)?(\\d+))?");
    private static final List<String> WILDCARDS = List.of("", "0.0.0.0", "[::]", "[0:0:0:0:0:0:0:0]");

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
        String host = plain(parts.group(2));
        String clientHost = parts.group(6) == null ? "" : parts.group(6);
        return new Member(
                Long.parseLong(parts.group(1)),
                host,
                Integer.parseInt(parts.group(3)),
                Integer.parseInt(parts.group(4)),
                !"observer".equalsIgnoreCase(parts.group(5)),
                parts.group(7) == null
                        ? null
                        : new ServerAddress(
                                WILDCARDS.contains(clientHost) ? host : plain(clientHost),
                                Integer.parseInt(parts.group(7))),
                line.strip());
    }

    /**
     * Returns the member that accepts clients at an address, or null if the list does not tell. The host alone decides if
     * the port is not listed, as is always the case with TLS.
     */
    static @Nullable Member at(ServerAddress server, List<Member> list, boolean tls) {
        List<Member> candidates = new ArrayList<>();
        for (Member member : list) {
            ServerAddress client = member.client;
            if (server.equals(client)) {
                return member;
            }
            if ((client == null || tls || client.port() == server.port())
                    && server.sharesMachineWith(new ServerAddress(member.hostForClients(), server.port()))) {
                candidates.add(member);
            }
        }
        if (candidates.size() > 1) {
            candidates.removeIf(member -> !member.hostForClients().equals(server.host()));
        }
        return candidates.size() == 1 ? candidates.get(0) : null;
    }

    /** Returns a copy with a client address that its configuration line does not contain. */
    public Member withClient(ServerAddress address) {
        return new Member(id, host, quorumPort, electionPort, voter, address, line);
    }

    /**
     * Returns this member as another machine must address it. A server may list itself with a wildcard host, as is common
     * in containers, which would otherwise refer to this machine.
     *
     * @param source the server that has sent the list
     */
    Member listedBy(ServerAddress source) {
        String address = hostForClients();
        return WILDCARDS.contains(address) || WILDCARDS.contains("[" + address + "]") ? withClient(source) : this;
    }

    private static String plain(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /** Returns whether the host is a wildcard address, as is common in a member's entry for itself. */
    boolean hasWildcardHost() {
        return WILDCARDS.contains(host) || WILDCARDS.contains("[" + host + "]");
    }

    /** Returns the host where the member accepts clients. */
    String hostForClients() {
        return client == null ? host : client.host();
    }

    /** Parses the members from a configuration, ignoring its other lines. */
    public static List<Member> ofConfig(String config) {
        List<Member> members = new ArrayList<>();
        for (String line : config.split("\n")) {
            if (line.startsWith("server.")) {
                members.add(parse(line));
            }
        }
        return members;
    }
}
