package dev.baton.server.ensemble;

import dev.baton.data.InternalApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * An ensemble member, as described by a {@code server.N} line of the configuration. Immutable.
 *
 * @param serverId the N in {@code server.N}, which must not be negative or have a low byte of 255
 * @param addresses the addresses at which the other members reach it, one per network. The constructor sorts them
 * @param voter whether it votes
 * @param client where it accepts plaintext clients, or {@link ClientAddress#NONE}
 * @param secureClient where it accepts TLS clients, or {@link ClientAddress#NONE}. Apache ZooKeeper reads this part of
 *     the line since 3.10
 * @protocol quorum-wire.md#9-config-text
 */
@InternalApi
public record EnsembleMember(
        long serverId, List<Address> addresses, boolean voter, ClientAddress client, ClientAddress secureClient) {
    /** The value of {@code clientPort} if the line has no client port. */
    public static final int NO_PORT = -1;

    /** The maximum number of addresses per member. */
    public static final int ADDRESSES_MAX = 8;

    /** A regular expression for a server ID. Every match fits into a {@code long}. */
    public static final String ID_FORM = "\\d{1,18}";

    /**
     * The low byte that no server ID may have. Session IDs start with that byte, and 255 marks the owner of a TTL node.
     */
    private static final int TTL_BYTE = 255;

    private static final int PORT_MAX = 65_535;
    private static final int ADDRESS_PARTS = 3;
    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final String FORM =
            "host:quorumPort:electionPort[:participant|:observer][;[[address:]clientPort][;[address:]secureClientPort]]";

    /** Sorts addresses by host, as Apache ZooKeeper does when it writes a server entry. */
    private static final Comparator<Address> ORDER = Comparator.comparing(Address::host)
            .thenComparingInt(Address::quorumPort)
            .thenComparingInt(Address::electionPort);

    /**
     * A member's address in one network.
     *
     * @param host the host name or IP address that other members connect to; IPv6 addresses have no brackets
     * @param quorumPort the port that learners connect to
     * @param electionPort the port for leader election
     */
    public record Address(String host, int quorumPort, int electionPort) {
        /** Returns whether the host stands for all local addresses, so that other members cannot dial it. */
        public boolean isWildcard() {
            return host.equals(ALL_ADDRESSES) || host.equals("::");
        }

        /** Returns {@code host:electionPort}, with an IPv6 address in brackets. */
        public String electionText() {
            return bracketed(host) + ":" + electionPort;
        }

        /** Returns {@code host:quorumPort:electionPort}, with an IPv6 address in brackets. */
        public String text() {
            return bracketed(host) + ":" + quorumPort + ":" + electionPort;
        }
    }

    /**
     * An address at which a member accepts clients.
     *
     * @param host the host name or IP address, or empty for all addresses
     */
    public record ClientAddress(String host, int port) {
        /** Stands for an address that the line leaves out. */
        public static final ClientAddress NONE = new ClientAddress("", NO_PORT);

        /** Normalizes the host, so that members with the same {@code server.N} line are equal. */
        public ClientAddress {
            host = port == NO_PORT || host.equals(ALL_ADDRESSES) ? "" : host;
        }

        /** Returns whether the line has this address. */
        public boolean isPresent() {
            return port != NO_PORT;
        }

        /** Returns {@code host:port}, with an IPv6 address in brackets, or an empty string for {@link #NONE}. */
        public String text() {
            return isPresent() ? (host.isEmpty() ? ALL_ADDRESSES : bracketed(host)) + ":" + port : "";
        }
    }

    /** @throws IllegalArgumentException if the server ID or the number of addresses is invalid */
    public EnsembleMember {
        checkServerId(serverId);
        if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX) {
            throw new IllegalArgumentException("Option server." + serverId + ": the entry has " + addresses.size()
                    + " addresses. Expected 1 to " + ADDRESSES_MAX + ".");
        }
        addresses = addresses.stream().sorted(ORDER).toList();
    }

    /**
     * Returns a voter without a client port. The port then comes from that server's own options.
     *
     * @throws IllegalArgumentException if the server ID is invalid
     */
    public static EnsembleMember of(long serverId, String host, int quorumPort, int electionPort) {
        return new EnsembleMember(
                serverId,
                List.of(new Address(host, quorumPort, electionPort)),
                true,
                ClientAddress.NONE,
                ClientAddress.NONE);
    }

    /** Returns the host of this member's first address. */
    public String host() {
        return addresses.get(0).host();
    }

    /** Returns the quorum port of this member's first address. */
    public int quorumPort() {
        return addresses.get(0).quorumPort();
    }

    /** Returns the election port of this member's first address. */
    public int electionPort() {
        return addresses.get(0).electionPort();
    }

    /** Returns the plaintext client port, or {@link #NO_PORT} if the line has none. */
    public int clientPort() {
        return client.port();
    }

    /** Returns the plaintext client address, or the secure one if the line has no other. */
    public ClientAddress anyClient() {
        return client.isPresent() ? client : secureClient;
    }

    /** Returns the hosts of all of this member's addresses. */
    public List<String> hosts() {
        return addresses.stream().map(Address::host).toList();
    }

    /** Returns a copy that is an observer. */
    public EnsembleMember asObserver() {
        return new EnsembleMember(serverId, addresses, false, client, secureClient);
    }

    /** Returns a copy that accepts clients on the given address and port. An empty address means all addresses. */
    public EnsembleMember withClientAddress(String address, int port) {
        return new EnsembleMember(serverId, addresses, voter, new ClientAddress(address, port), secureClient);
    }

    /** Throws an IllegalArgumentException if the server ID is invalid. */
    static void checkServerId(long serverId) {
        if (!isAllowed(serverId)) {
            throw new IllegalArgumentException("Option server." + serverId
                    + ": the ID is invalid. Expected a non-negative integer whose lowest byte is not 255 (so"
                    + " not 255, 511 and so on).");
        }
    }

    /** Returns whether a server ID is valid. */
    public static boolean isAllowed(long serverId) {
        return serverId >= 0 && lastByte(serverId) != TTL_BYTE;
    }

    /** Returns the low byte of a server ID, which is the top byte of the member's session IDs. */
    public static int lastByte(long serverId) {
        return (int) (serverId & 0xFF);
    }

    /**
     * Parses the value of a {@code server.N} line.
     *
     * @throws IllegalArgumentException if the server ID or the value is invalid
     */
    public static EnsembleMember parse(long serverId, String value) {
        // The padding makes the client addresses empty if the line leaves them out.
        String[] sections = (value + ";;;").split(";", 4);
        if (!sections[3].replace(";", "").isBlank()) {
            throw refused(serverId, value, "Expected " + FORM);
        }
        List<Address> addresses = new ArrayList<>();
        Set<Boolean> votes = new TreeSet<>();
        for (String address : sections[0].split("\\|", -1)) {
            List<String> parts = split(address.trim());
            if (parts.size() < ADDRESS_PARTS
                    || parts.size() > ADDRESS_PARTS + 1
                    || parts.get(0).isEmpty()) {
                throw refused(serverId, value, "Expected " + FORM);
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
        return new EnsembleMember(
                serverId,
                addresses,
                !votes.contains(false),
                parseClient(serverId, value, sections[1]),
                parseClient(serverId, value, sections[2]));
    }

    private static ClientAddress parseClient(long serverId, String value, String text) {
        List<String> parts = text.isBlank() ? List.of() : split(text.trim());
        if (parts.size() > 2 || text.contains("|")) {
            throw refused(serverId, value, "Expected " + FORM);
        }
        return parts.isEmpty()
                ? ClientAddress.NONE
                : new ClientAddress(
                        parts.size() == 2 ? parts.get(0) : "", port(serverId, value, parts.get(parts.size() - 1)));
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
        // Like Apache ZooKeeper, ignore a trailing colon, which a template leaves behind for an empty role.
        for (String part : rest.split(":", 0)) {
            parts.add(part.trim());
        }
        return parts;
    }

    private static boolean isVoter(long serverId, String value, String role) {
        return switch (role.toLowerCase(Locale.ROOT)) {
            case "participant" -> true;
            case "observer" -> false;
            default -> throw refused(serverId, value, "Expected " + FORM);
        };
    }

    private static int port(long serverId, String value, String text) {
        try {
            int port = Integer.parseInt(text);
            if (port >= 0 && port <= PORT_MAX) {
                return port;
            }
        } catch (NumberFormatException e) {
            throw refused(serverId, value, "Expected " + FORM + " with ports from 0 to " + PORT_MAX);
        }
        throw refused(serverId, value, "Expected " + FORM + " with ports from 0 to " + PORT_MAX);
    }

    private static IllegalArgumentException refused(long serverId, String value, String allowed) {
        return new IllegalArgumentException(
                "Option server." + serverId + ": value '" + value + "' is invalid. " + allowed + ".");
    }

    /**
     * Returns the value of the {@code server.N} line as members send it to each other. It always includes the role, and
     * includes the client addresses that are present.
     */
    public String text() {
        String clients = client.text() + (secureClient.isPresent() ? ";" + secureClient.text() : "");
        String role = voter ? "participant" : "observer";
        return addresses.stream().map(Address::text).collect(Collectors.joining("|")) + ":" + role
                + (clients.isEmpty() ? "" : ";" + clients);
    }

    private static String bracketed(String address) {
        return address.indexOf(':') < 0 ? address : "[" + address + "]";
    }

    @Override
    public String toString() {
        return "server." + serverId + "=" + text();
    }
}
