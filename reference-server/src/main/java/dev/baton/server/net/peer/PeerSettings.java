package dev.baton.server.net.peer;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the connections between members.
 *
 * @param self number of this member
 * @param members addresses of all members by number, including this member
 * @param connectMillis time limit to open an election connection
 * @param leaderConnectMillis time limit to open a quorum connection
 * @param handshakeMillis time limit for the first message of an accepted connection
 * @param replyMillis time limit for the reply to a vote, after which this member opens another election connection
 * @param packetBytesMax length of the longest packet on a quorum connection
 * @param unlistedAllowed whether members that are not in the list can connect; such a member will join or was removed,
 *     and has no vote
 * @param tcpKeepAlive whether the operating system sends packets on idle election connections
 * @param security encryption and authentication between members
 */
public record PeerSettings(
        long self,
        SortedMap<Long, Address> members,
        int connectMillis,
        int leaderConnectMillis,
        int handshakeMillis,
        int replyMillis,
        int packetBytesMax,
        boolean unlistedAllowed,
        boolean tcpKeepAlive,
        PeerSecurity security) {
    /**
     * The address of a member.
     *
     * @param voter whether the member votes; members without a vote do not connect to each other
     */
    public record Address(String host, int quorumPort, int electionPort, boolean voter) {}

    public PeerSettings {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        if (!members.containsKey(self)) {
            throw new IllegalArgumentException("member " + self + " is not among " + members.keySet());
        }
    }

    /** Creates settings that allow only the listed members, without encryption and authentication. */
    public PeerSettings(
            long self,
            SortedMap<Long, Address> members,
            int connectMillis,
            int leaderConnectMillis,
            int handshakeMillis,
            int packetBytesMax) {
        this(
                self,
                members,
                connectMillis,
                leaderConnectMillis,
                handshakeMillis,
                connectMillis,
                packetBytesMax,
                false,
                false,
                PeerSecurity.NONE);
    }

    /** Returns the addresses of the members of a configuration in a new map, which is empty for null. */
    public static SortedMap<Long, Address> addresses(@Nullable EnsembleConfig config) {
        SortedMap<Long, Address> addresses = new TreeMap<>();
        if (config != null) {
            config.members()
                    .forEach((serverId, member) -> addresses.put(
                            serverId,
                            new Address(member.host(), member.quorumPort(), member.electionPort(), member.voter())));
        }
        return addresses;
    }

    /** Returns a copy with other members. This member keeps its address if it is not among them. */
    PeerSettings withMembers(SortedMap<Long, Address> others) {
        SortedMap<Long, Address> all = new TreeMap<>(others);
        all.putIfAbsent(self, addressOf(self));
        return with(all);
    }

    private PeerSettings with(SortedMap<Long, Address> all) {
        return new PeerSettings(
                self,
                all,
                connectMillis,
                leaderConnectMillis,
                handshakeMillis,
                replyMillis,
                packetBytesMax,
                unlistedAllowed,
                tcpKeepAlive,
                security);
    }

    /** Returns a copy with additional members. Members that are already listed keep their addresses. */
    PeerSettings withFurtherMembers(SortedMap<Long, Address> others) {
        SortedMap<Long, Address> all = new TreeMap<>(others);
        all.putAll(members);
        return with(all);
    }

    /**
     * Returns whether a member that is not listed can connect with this number. Observers without a number send negative
     * ones. Sessions of two members whose numbers have the same last byte would have the same ids.
     */
    boolean admitsUnlisted(long sid) {
        return unlistedAllowed
                && EnsembleMember.isAllowed(sid)
                && members.keySet().stream()
                        .noneMatch(id -> EnsembleMember.lastByte(id) == EnsembleMember.lastByte(sid));
    }

    /** Returns whether a member has this host in the list of members. */
    boolean hasHost(String host) {
        return members.values().stream().anyMatch(address -> address.host().equalsIgnoreCase(host));
    }

    /** Returns whether the number belongs to another member. */
    boolean isPeer(long sid) {
        return sid != self && members.containsKey(sid);
    }

    /**
     * Returns the address of a member.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    Address addressOf(long sid) {
        Address address = members.get(sid);
        if (address == null) {
            throw new IllegalArgumentException("no member " + sid);
        }
        return address;
    }

    /** Returns whether this member and the other one exchange votes. */
    boolean shareElections(long sid) {
        return addressOf(self).voter() || addressOf(sid).voter();
    }
}
