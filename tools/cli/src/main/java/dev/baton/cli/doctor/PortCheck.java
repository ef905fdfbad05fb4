package dev.baton.cli.doctor;

import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.server.ensemble.EnsembleMember;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tries the quorum port and the election port of members from this machine. */
final class PortCheck {
    private static final int CONNECT_MILLIS = 500;

    private final List<Finding> findings = new ArrayList<>();
    private boolean reachedAny;

    private PortCheck() {}

    /** Checks the members in a configuration file, which may not be running. */
    static List<Finding> ofEntries(List<Member> members) {
        PortCheck check = new PortCheck();
        members.forEach(member -> check.checkMember(member, null));
        return check.findings;
    }

    /** Checks the members that are known to be running. */
    static List<Finding> of(EnsembleState ensemble) {
        PortCheck check = new PortCheck();
        for (MemberState state : ensemble.members()) {
            Member member = state.member();
            if (member != null && state.isAnswering()) {
                check.checkMember(member, state);
            }
        }
        if (check.findings.isEmpty()) {
            return List.of();
        }
        if (!check.reachedAny) {
            // It is good practice to close these ports to everyone but the members.
            return List.of(Finding.skipped(
                    "ports",
                    "This machine reaches no quorum or election port. Run this command on a member's machine."));
        }
        check.findings.removeIf(finding -> finding.level() == Finding.Level.OK);
        return check.findings.isEmpty()
                ? List.of(Finding.ok(
                        "ports",
                        "The running members accept connections from this machine on their quorum and election ports."))
                : check.findings;
    }

    /** @param state the member's state if it is known to be running, or null */
    private void checkMember(Member member, @Nullable MemberState state) {
        String name = "member " + member.id();
        for (EnsembleMember.Address address : member.entry().addresses()) {
            String host =
                    address.isWildcard() && state != null ? state.address().host() : address.host();
            try {
                findings.add(checkPorts(name, host, address, state));
            } catch (UnknownHostException e) {
                String text = "Cannot resolve the host name " + host + ".";
                findings.add(state == null ? Finding.error(name, text) : Finding.warn(name, text));
            }
        }
    }

    private Finding checkPorts(String name, String host, EnsembleMember.Address ports, @Nullable MemberState state)
            throws UnknownHostException {
        InetAddress address = InetAddress.getByName(host);
        IOException election = failureAt(address, ports.electionPort());
        IOException quorum = failureAt(address, ports.quorumPort());
        String advice = state == null && election != null && quorum != null
                ? "The member is down, or a firewall blocks its ports."
                : "Check the firewall and the server.N entry.";
        if (quorum instanceof ConnectException && election == null) {
            // Apache ZooKeeper listens on the quorum port only while it leads.
            if (state != null && state.isApache() && !state.isLeader()) {
                return Finding.ok(name, host + " is reachable on its election port.");
            }
            if (state == null || state.version() == null) {
                advice = "That is normal only for an Apache ZooKeeper member that is not the leader.";
            }
        }
        String problems = describe("quorum", host, ports.quorumPort(), quorum)
                + describe("election", host, ports.electionPort(), election);
        return problems.isEmpty()
                ? Finding.ok(name, host + " is reachable on its quorum and election ports.")
                : Finding.warn(name, problems + advice);
    }

    private static String describe(String kind, String host, int port, @Nullable IOException failure) {
        return failure == null
                ? ""
                : "The " + kind + " port " + host + ":" + port + " is unreachable: " + failure.getMessage() + ". ";
    }

    private @Nullable IOException failureAt(InetAddress address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
            reachedAny = true;
            return null;
        } catch (IOException e) {
            return e;
        }
    }
}
