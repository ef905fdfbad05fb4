package dev.baton.server.ensemble;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One member, from a {@code server.N} line of the configuration. Immutable.
 *
 * @param serverId its number, the N: from 0, with a last byte that is not 255
 * @param addresses where the other members reach it: one for each of its networks. The constructor sorts them
 * @param voter whether it votes
 * @param clientHost address for clients, empty for all addresses. The constructor turns {@code 0.0.0.0} into empty
 * @param clientPort port for clients, or {@link #NO_PORT} if the line has none
 * @protocol quorum-wire.md#9-config-text
 */
public record EnsembleMember(long serverId, List<Address> addresses, boolean voter, String clientHost, int clientPort) {
    /** The value of {@code clientPort} if the line has no port for clients. */
    public static final int NO_PORT = -1;

    /** The largest number of addresses of one member. */
    public static final int ADDRESSES_MAX = 8;

    /** The form of a member's number in texts. Each such text fits into a long. */
    public static final String ID_FORM = "\\d{1,18}";

    /** The last byte that no number may have. Owners of znodes with a time to live begin with it, unlike sessions. */
    private static final int TTL_BYTE = 255;

    private static final int PORT_MAX = 65_535;
    private static final int ADDRESS_PARTS = 3;
    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final String FORM = "host:quorumPort:electionPort[:participant|:observer][;[address:]clientPort]";

    /** Members of Apache ZooKeeper also sort the addresses by host when they write an entry. */
    private static final Comparator<Address> ORDER = Comparator.comparing(Address::host)
            .thenComparingInt(Address::quorumPort)
            .thenComparingInt(Address::electionPort);

    /**
     * The place of a member in one network.
     *
     * @param host the host name or address for the other members; IPv6 addresses without brackets
     * @param quorumPort the port for learners
     * @param electionPort the port for votes
     */
    public record Address(String host, int quorumPort, int electionPort) {
        /** Returns {@code host:electionPort}, with an IPv6 address in brackets. */
        public String electionText() {
            return bracketed(host) + ":" + electionPort;
        }

        /** Returns {@code host:quorumPort:electionPort}, with an IPv6 address in brackets. */
        public String text() {
            return bracketed(host) + ":" + quorumPort + ":" + electionPort;
        }
    }

    /** @throws IllegalArgumentException if no member can have this number, or this number of addresses */
    public EnsembleMember {
        checkServerId(serverId);
        if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX) {
            throw new IllegalArgumentException("Option server." + serverId + ": the entry has " + addresses.size()
                    + " addresses. Allowed: 1 to " + ADDRESSES_MAX + ".");
        }
        addresses = addresses.stream().sorted(ORDER).toList();
        // Members with the same text are equal.
        clientHost = clientPort == NO_PORT || clientHost.equals(ALL_ADDRESSES) ? "" : clientHost;
    }

    /**
     * Returns a voter that takes its client port from the options of its server.
     *
     * @throws IllegalArgumentException if no member can have this number
     */
    public static EnsembleMember of(long serverId, String host, int quorumPort, int electionPort) {
        return new EnsembleMember(serverId, List.of(new Address(host, quorumPort, electionPort)), true, "", NO_PORT);
    }

    /** Returns the host of the first address. */
    public String host() {
        return addresses.get(0).host();
    }

    /** Returns the port for learners of the first address. */
    public int quorumPort() {
        return addresses.get(0).quorumPort();
    }

    /** Returns the port for votes of the first address. */
    public int electionPort() {
        return addresses.get(0).electionPort();
    }

    /** Returns the hosts of all addresses. */
    public List<String> hosts() {
        return addresses.stream().map(Address::host).toList();
    }

    /** Returns a copy that follows the leader without a vote. */
    public EnsembleMember asObserver() {
        return new EnsembleMember(serverId, addresses, false, clientHost, clientPort);
    }

    /** Returns a copy that accepts clients at a port of one address. An empty address means all addresses. */
    public EnsembleMember withClientAddress(String address, int port) {
        return new EnsembleMember(serverId, addresses, voter, address, port);
    }

    /** Throws an IllegalArgumentException if no member can have this number. */
    static void checkServerId(long serverId) {
        if (!isAllowed(serverId)) {
            throw new IllegalArgumentException("Option server." + serverId
                    + ": the number is not allowed. Allowed: a whole number from 0, except 255, 511 and each further"
                    + " one whose last byte is 255.");
        }
    }

    /** Returns whether a member can have this number. */
    public static boolean isAllowed(long serverId) {
        return serverId >= 0 && lastByte(serverId) != TTL_BYTE;
    }

    /** Returns the last byte of a member's number. The ids of the member's sessions begin with it. */
    public static int lastByte(long serverId) {
        return (int) (serverId & 0xFF);
    }

    /**
     * Reads the value of a line.
     *
     * @throws IllegalArgumentException with the line, the value and the allowed format
     */
    public static EnsembleMember parse(long serverId, String value) {
        int semicolon = value.indexOf(';');
        String own = semicolon < 0 ? value : value.substring(0, semicolon);
        List<Address> addresses = new ArrayList<>();
        Set<Boolean> votes = new TreeSet<>();
        for (String address : own.split("\\|", -1)) {
            List<String> parts = split(address.trim());
            if (parts.size() < ADDRESS_PARTS
                    || parts.size() > ADDRESS_PARTS + 1
                    || parts.get(0).isEmpty()) {
                throw refused(serverId, value, "Allowed: " + FORM);
            }
            if (parts.size() > ADDRESS_PARTS) {
                votes.add(isVoter(serverId, value, parts.get(ADDRESS_PARTS)));
            }
            addresses.add(new Address(
                    parts.get(0), port(serverId, value, parts.get(1)), port(serverId, value, parts.get(2))));
        }
        if (votes.size() > 1) {
            throw refused(serverId, value, "Give the member only one role");
        }
        List<String> client =
                semicolon < 0 ? List.of() : split(value.substring(semicolon + 1).trim());
        if (client.size() > 2 || client.stream().anyMatch(part -> part.contains("|"))) {
            throw refused(serverId, value, "Allowed: " + FORM);
        }
        return new EnsembleMember(
                serverId,
                addresses,
                !votes.contains(false),
                client.size() == 2 ? client.get(0) : "",
                client.isEmpty() ? NO_PORT : port(serverId, value, client.get(client.size() - 1)));
    }

    /** Splits text at its colons, except for colons in brackets, which belong to an address. */
    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        String rest = text;
        if (rest.startsWith("[") && rest.indexOf(']') > 0) {
            int close = rest.indexOf(']');
            parts.add(rest.substring(1, close));
            rest = rest.substring(close + 1);
            if (!rest.startsWith(":")) {
                return parts;
            }
            rest = rest.substring(1);
        }
        for (String part : rest.split(":", -1)) {
            parts.add(part.trim());
        }
        return parts;
    }

    private static boolean isVoter(long serverId, String value, String role) {
        return switch (role.toLowerCase(Locale.ROOT)) {
            case "participant" -> true;
            case "observer" -> false;
            default -> throw refused(serverId, value, "Allowed: " + FORM);
        };
    }

    private static int port(long serverId, String value, String text) {
        try {
            int port = Integer.parseInt(text);
            if (port >= 0 && port <= PORT_MAX) {
                return port;
            }
        } catch (NumberFormatException e) {
            throw refused(serverId, value, "Allowed: " + FORM + " with ports from 0 to " + PORT_MAX);
        }
        throw refused(serverId, value, "Allowed: " + FORM + " with ports from 0 to " + PORT_MAX);
    }

    private static IllegalArgumentException refused(long serverId, String value, String allowed) {
        return new IllegalArgumentException(
                "Option server." + serverId + ": value '" + value + "' is not allowed. " + allowed + ".");
    }

    /**
     * Returns the value as members send it to each other. It always contains the role. It contains the address for
     * clients if there is a port.
     */
    public String text() {
        String client = clientPort == NO_PORT
                ? ""
                : ";" + (clientHost.isEmpty() ? ALL_ADDRESSES : bracketed(clientHost)) + ":" + clientPort;
        String role = voter ? "participant" : "observer";
        return addresses.stream().map(Address::text).collect(Collectors.joining("|")) + ":" + role + client;
    }

    private static String bracketed(String address) {
        return address.indexOf(':') < 0 ? address : "[" + address + "]";
    }

    @Override
    public String toString() {
        return "server." + serverId + "=" + text();
    }
}
