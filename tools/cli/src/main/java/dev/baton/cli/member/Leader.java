package dev.baton.cli.member;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import java.util.List;
import java.util.stream.Collectors;

/** The leader of an ensemble, or a standalone server. */
public record Leader(MemberState state) {
    /**
     * Finds the leader.
     *
     * @throws CommandException if there is no leader
     */
    public static Leader find(BatonCommand baton) throws InterruptedException {
        return of(baton, EnsembleProbe.require(baton));
    }

    /** Like {@link #find}, but uses the result of an earlier probe. */
    public static Leader of(BatonCommand baton, EnsembleState ensemble) {
        List<MemberState> members = ensemble.members();
        return MemberState.findLeader(members)
                .map(Leader::new)
                .orElseThrow(() -> new CommandException(
                        ExitCode.NOT_CONNECTED,
                        "Cannot find a leader through " + baton.access().servers() + ". See 'baton status'."
                                + members.stream()
                                        .filter(state -> !state.isAnswering())
                                        .map(state -> " " + state.address() + ": " + state.problem() + ".")
                                        .collect(Collectors.joining())
                                + (members.stream().anyMatch(MemberState::isServing)
                                        ? " List all members in --connect. If you use a tunnel or a load balancer, forward the admin port (8080) too,"
                                                + " or set its address with --admin."
                                        : "")));
    }

    /**
     * Returns a client for admin commands on the leader. Another member may relay them.
     *
     * @throws CommandException if the leader is not a Baton server, or its admin HTTP endpoint does not respond
     */
    public AdminClient requireAdmin() {
        if (state.isApache()) {
            throw new CommandException(
                    ExitCode.VERSION,
                    "The leader " + state.address() + " runs Apache ZooKeeper, which does not support this command.");
        }
        AdminClient admin = state.admin();
        if (admin == null) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "Cannot reach the leader " + state.address() + " through the admin port of any member."
                            + " By default that port accepts only local connections: run this command on the machine"
                            + " of a running member, or forward the port and set its address with --admin.");
        }
        return admin;
    }
}
