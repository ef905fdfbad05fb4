package dev.baton.cli.member;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import java.util.List;

/**
 * The leader of an ensemble, or a standalone server.
 *
 * @param members the states of all members
 */
public record Leader(MemberState state, List<MemberState> members) {
    /**
     * Finds the leader.
     *
     * @throws CommandException if no server leads
     */
    public static Leader find(BatonCommand baton) throws InterruptedException {
        List<MemberState> members = EnsembleProbe.require(baton).members();
        return MemberState.findLeader(members)
                .map(state -> new Leader(state, members))
                .orElseThrow(() -> new CommandException(
                        ExitCode.NOT_CONNECTED, "No leader answers at " + baton.servers() + ". See 'baton status'."));
    }

    /**
     * Returns the admin HTTP of the leader.
     *
     * @throws CommandException if the leader is not Baton's, or its admin HTTP does not answer
     */
    public AdminClient requireAdmin() {
        String version = state.version();
        if (version != null && version.startsWith("zookeeper ")) {
            throw new CommandException(
                    ExitCode.VERSION,
                    "The leader " + state.address() + " is a server of Apache ZooKeeper, which has no such command.");
        }
        AdminClient admin = state.admin();
        if (admin == null) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "The admin HTTP of the leader " + state.address()
                            + " does not answer. Set its address with --admin,"
                            + " or run this command on the leader's machine with --connect localhost:"
                            + state.address().port() + ".");
        }
        return admin;
    }
}
