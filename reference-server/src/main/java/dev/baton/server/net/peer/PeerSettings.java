package dev.baton.server.net.peer;

import dev.baton.server.ensemble.EnsembleMember;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings for the connections between members.
 *
 * @param self this member's server ID
 * @param members all members by server ID, including this member
 * @param connectMillis the timeout for opening an election connection
 * @param leaderConnectMillis the timeout for opening a quorum connection
 * @param handshakeMillis the timeout for the first message on an accepted connection
 * @param replyMillis the timeout for the reply to a vote, after which this member opens another connection
 * @param packetBytesMax the maximum packet length on a quorum connection
 * @param unlistedAllowed whether members that are not in the list can connect; such a member is about to join or has
 *     been removed, and has no vote
 * @param tcpKeepAlive whether TCP keepalive is enabled on election connections
 * @param security the encryption and authentication between members
 */
public record PeerSettings(
        long self,
        SortedMap<Long, EnsembleMember> members,
        int connectMillis,
        int leaderConnectMillis,
        int handshakeMillis,
        int replyMillis,
        int packetBytesMax,
        boolean unlistedAllowed,
        boolean tcpKeepAlive,
        PeerSecurity security) {
    public PeerSettings {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        if (!members.containsKey(self)) {
            throw new IllegalArgumentException("member " + self + " is not in the member list " + members.keySet());
        }
    }

    /** Returns a copy with different members. This member keeps its address if it is not among them. */
    PeerSettings withMembers(SortedMap<Long, EnsembleMember> others) {
        SortedMap<Long, EnsembleMember> all = new TreeMap<>(others);
        all.putIfAbsent(self, member(self));
        return with(all);
    }

    private PeerSettings with(SortedMap<Long, EnsembleMember> all) {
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
    PeerSettings withFurtherMembers(SortedMap<Long, EnsembleMember> others) {
        SortedMap<Long, EnsembleMember> all = new TreeMap<>(others);
        all.putAll(members);
        return with(all);
    }

    /**
     * Returns a copy in which every member that votes in the given list is a voter. A member that the configuration
     * file turns into an observer must keep exchanging votes until that change takes effect.
     */
    PeerSettings withVotersOf(SortedMap<Long, EnsembleMember> others) {
        SortedMap<Long, EnsembleMember> all = new TreeMap<>(members);
        all.replaceAll((id, member) -> others.getOrDefault(id, member).voter()
                ? new EnsembleMember(id, member.addresses(), true, member.client(), member.secureClient())
                : member);
        return with(all);
    }

    /**
     * Returns whether an unlisted member may connect with this server ID. Observers without an ID send a negative one.
     * Two members whose IDs have the same low byte would generate the same session IDs.
     */
    boolean admitsUnlisted(long sid) {
        return unlistedAllowed
                && EnsembleMember.isAllowed(sid)
                && members.keySet().stream()
                        .noneMatch(id -> EnsembleMember.lastByte(id) == EnsembleMember.lastByte(sid));
    }

    /** Returns whether any listed member has this host. */
    boolean hasHost(String host) {
        return members.values().stream()
                .flatMap(member -> member.hosts().stream())
                .anyMatch(host::equalsIgnoreCase);
    }

    /** Returns whether the server ID belongs to another member. */
    boolean isPeer(long sid) {
        return sid != self && members.containsKey(sid);
    }

    /**
     * Returns the entry of a member.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    EnsembleMember member(long sid) {
        EnsembleMember member = members.get(sid);
        if (member == null) {
            throw new IllegalArgumentException("no member " + sid);
        }
        return member;
    }

    /** Returns how long an unanswered connection attempt delays the attempt at a member's next address. */
    int nextAddressMillis() {
        return Math.max(1, replyMillis / 4);
    }

    /** Returns whether this member and the other one exchange votes. */
    boolean shareElections(long sid) {
        return member(self).voter() || member(sid).voter();
    }
}
