package dev.baton.server.ensemble;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One member, from a {@code server.N} line of the configuration. Immutable.
 *
 * @param serverId its number, the N: from 0, with a last byte that is not 255
 * @param host the host name or address for the other members; IPv6 addresses without brackets
 * @param quorumPort the port for learners
 * @param electionPort the port for votes
 * @param voter whether it votes
 * @param clientHost address for clients, empty for all addresses. The constructor turns {@code 0.0.0.0} into empty
 * @param clientPort port for clients, or {@link #NO_PORT} if the line has none
 * @protocol quorum-wire.md#9-config-text
 */
public record EnsembleMember(
        long serverId,
        String host,
        int quorumPort,
        int electionPort,
        boolean voter,
        String clientHost,
        int clientPort) {
    /** The value of {@code clientPort} if the line has no port for clients. */
    public static final int NO_PORT = -1;

    /** The form of a member's number in texts. Each such text fits into a long. */
    public static final String ID_FORM = "\\d{1,18}";

    /** The last byte that no number may have. Owners of znodes with a time to live begin with it, unlike sessions. */
    private static final int TTL_BYTE = 255;

    private static final int PORT_MAX = 65_535;
    private static final int ADDRESS_PARTS = 3;
    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final String FORM = "host:quorumPort:electionPort[:participant|:observer][;[address:]clientPort]";

    /** @throws IllegalArgumentException if no member can have this number */
    public EnsembleMember {
        checkServerId(serverId);
        // Members with the same text are equal.
        clientHost = clientPort == NO_PORT || clientHost.equals(ALL_ADDRESSES) ? "" : clientHost;
    }

    /**
     * Returns a voter that takes its client port from the options of its server.
     *
     * @throws IllegalArgumentException if no member can have this number
     */
    public static EnsembleMember of(long serverId, String host, int quorumPort, int electionPort) {
        return new EnsembleMember(serverId, host, quorumPort, electionPort, true, "", NO_PORT);
    }

    /** Returns a copy that follows the leader without a vote. */
    public EnsembleMember asObserver() {
        return new EnsembleMember(serverId, host, quorumPort, electionPort, false, clientHost, clientPort);
    }

    /** Returns a copy that accepts clients at a port of one address. An empty address means all addresses. */
    public EnsembleMember withClientAddress(String address, int port) {
        return new EnsembleMember(serverId, host, quorumPort, electionPort, voter, address, port);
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
        if (value.indexOf('|') >= 0) {
            throw refused(
                    serverId,
                    value,
                    "Several addresses for one member (with |) are not supported by this version; give one");
        }
        int semicolon = value.indexOf(';');
        String own = semicolon < 0 ? value : value.substring(0, semicolon);
        List<String> parts = split(own.trim());
        if (parts.size() < ADDRESS_PARTS
                || parts.size() > ADDRESS_PARTS + 1
                || parts.get(0).isEmpty()) {
            throw refused(serverId, value, "Allowed: " + FORM);
        }
        boolean voter = parts.size() == ADDRESS_PARTS || isVoter(serverId, value, parts.get(ADDRESS_PARTS));
        List<String> client =
                semicolon < 0 ? List.of() : split(value.substring(semicolon + 1).trim());
        if (client.size() > 2) {
            throw refused(serverId, value, "Allowed: " + FORM);
        }
        return new EnsembleMember(
                serverId,
                parts.get(0),
                port(serverId, value, parts.get(1)),
                port(serverId, value, parts.get(2)),
                voter,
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
        return bracketed(host) + ":" + quorumPort + ":" + electionPort + ":" + role + client;
    }

    private static String bracketed(String address) {
        return address.indexOf(':') < 0 ? address : "[" + address + "]";
    }

    /** Returns whether the other members reach both at the same host and ports. */
    public boolean sameAddress(EnsembleMember other) {
        return host.equals(other.host) && quorumPort == other.quorumPort && electionPort == other.electionPort;
    }

    @Override
    public String toString() {
        return "server." + serverId + "=" + text();
    }
}
