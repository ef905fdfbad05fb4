package dev.baton.server.admin.contract;

import dev.baton.server.ensemble.EnsembleMember;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** The answer to {@code voting_view}, in the form that Apache ZooKeeper gives it: the voters by ID. */
public record VotingView(Map<Long, Voter> currentConfig) {
    /** The addresses of a voter. */
    public record Voter(
            List<String> serverAddresses, List<String> electionAddresses, String clientAddress, String learnerType) {}

    /** Returns the view of those members that vote. */
    public static VotingView of(Collection<EnsembleMember> members, Function<EnsembleMember, String> clientAddress) {
        Map<Long, Voter> voters = new TreeMap<>();
        for (EnsembleMember member : members) {
            if (member.voter()) {
                List<String> quorum = addresses(member, EnsembleMember.Address::quorumPort);
                List<String> election = addresses(member, EnsembleMember.Address::electionPort);
                voters.put(member.serverId(), new Voter(quorum, election, clientAddress.apply(member), "participant"));
            }
        }
        return new VotingView(voters);
    }

    /** Returns one port of a member with each of its hosts. */
    public static List<String> addresses(EnsembleMember member, ToIntFunction<EnsembleMember.Address> port) {
        return member.addresses().stream()
                .map(one -> TextFormat.address(one.host(), port.applyAsInt(one)))
                .toList();
    }
}
