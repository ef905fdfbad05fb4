package dev.baton.cli.member;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import dev.baton.client.Reconfiguration;
import dev.baton.client.error.ServerErrorException;
import dev.baton.data.ErrorCode;
import org.jspecify.annotations.Nullable;

/** Tells the operator how to change the membership of an ensemble that does not allow {@code reconfig}. */
public final class MembershipOwner {
    private static final String HELM_COMMAND = "helm upgrade RELEASE CHART --reuse-values --set members=N";

    private static final String FILES = "Change the server.N entries in each zoo.cfg, and restart the members one by"
            + " one, the leader last. To use this command instead, set reconfigEnabled=true on all members, and define"
            + " a super user. See 'Grow, shrink, replace and move' in the runbook.";

    private MembershipOwner() {}

    /**
     * Fails if the servers do not allow {@code reconfig}, before the operator waits for a new member or fixes other
     * problems in vain.
     */
    static void requireReconfig(BatonCommand baton, Member anyMember) throws InterruptedException {
        try {
            // No configuration has the version Long.MAX_VALUE, so this probing request never changes anything.
            baton.client().reconfig(Reconfiguration.ofJoining(anyMember.line()).withFromVersion(Long.MAX_VALUE));
        } catch (ServerErrorException e) {
            // Servers check first whether reconfig is enabled, so any other error means that it is.
            if (e.code() == ErrorCode.RECONFIG_DISABLED) {
                throw new CommandException(ExitCode.FAILED, refusal(find(baton)));
            }
        }
    }

    /**
     * Explains the error {@code RECONFIG_DISABLED}.
     *
     * @param owner the servers' option {@code membershipOwner}, or null if it could not be read
     */
    public static String refusal(@Nullable String owner) {
        if ("helm".equals(owner)) {
            return "The Helm chart manages the membership of this ensemble. Change its size with: " + HELM_COMMAND;
        }
        String files = "The membership of this ensemble is fixed by its"
                + " configuration files (reconfigEnabled=false). " + FILES;
        return owner == null
                ? files + " If the Helm chart installed this ensemble, run instead: " + HELM_COMMAND
                : files;
    }

    private static @Nullable String find(BatonCommand baton) throws InterruptedException {
        for (MemberState state : EnsembleProbe.require(baton).members()) {
            AdminClient admin = state.admin();
            if (admin != null && state.isServing() && !state.isApache()) {
                return admin.settings().getOrDefault("membershipOwner", "");
            }
        }
        return null;
    }
}
