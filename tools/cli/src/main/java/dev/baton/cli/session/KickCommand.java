package dev.baton.cli.session;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.member.Leader;
import dev.baton.cli.net.AdminClient;
import dev.baton.server.admin.contract.SessionExpiry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Expires sessions. */
@Command(
        name = "kick",
        description = {
            "Expires a session, or all sessions from a host.",
            "This deletes their ephemeral znodes and releases their locks.",
            "Requires the admin port of any member, and a leader that runs Baton."
        },
        footer = {"", "Examples:", "  baton kick 0x1a296d2e6bf0000", "  baton kick --dry-run 10.0.7.12"})
public final class KickCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "SESSION|HOST", description = "A session ID starting with 0x, or a client IP address.")
    private String target = "";

    @Option(names = "--dry-run", description = "Show the sessions without expiring them.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    public KickCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        EnsembleState ensemble = EnsembleProbe.require(baton);
        AdminClient leader = Leader.of(baton, ensemble).requireAdmin();
        if (target.startsWith("0x") && !dryRun) {
            return expire(leader, ensemble, List.of(target));
        }
        SessionInfo.Listing listing = SessionInfo.list(baton.access(), ensemble);
        // Report missing members first, so that the operator sees them before confirming.
        int exitCode = listing.report(baton);
        List<SessionInfo> sessions = listing.sessions().stream()
                .filter(session ->
                        session.host().equals(target) || session.hexId().equals(target))
                .toList();
        if (sessions.isEmpty()) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "No connected session matches " + target
                            + (listing.missing().isEmpty() ? "." : " on the members that responded."));
        }
        if (dryRun) {
            baton.printer().print(SessionsCommand.table(), sessions);
            baton.output().printNote("Would expire " + sessions.size() + " sessions.");
            return exitCode;
        }
        baton.confirmation().require(yes, "Expire " + sessions.size() + " sessions matching " + target + "?");
        int result = expire(
                leader,
                ensemble,
                sessions.stream().map(SessionInfo::hexId).distinct().toList());
        return result == ExitCode.OK ? exitCode : result;
    }

    private int expire(AdminClient leader, EnsembleState ensemble, List<String> ids) {
        int count = 0;
        for (String id : ids) {
            count += expire(leader, id) || expireLocal(ensemble, id) ? 1 : 0;
        }
        baton.printer().print("Expired " + count + " of " + ids.size() + " sessions.", Map.of("count", count));
        if (count < ids.size()) {
            baton.output().printNote("The remaining sessions no longer exist.");
        }
        return count == ids.size() ? ExitCode.OK : ExitCode.FAILED;
    }

    private static boolean expire(AdminClient admin, String id) {
        return admin.post("expire_session?id=" + id, SessionExpiry.class).expired();
    }

    /**
     * Expires a local session on the member that created it, since the leader does not know other members' local
     * sessions.
     */
    private static boolean expireLocal(EnsembleState ensemble, String id) {
        long serverIdByte = Long.parseUnsignedLong(id.substring("0x".length()), 16) >>> (Long.SIZE - Byte.SIZE);
        for (MemberState state : ensemble.members()) {
            AdminClient admin = state.admin();
            if ((state.id() & 0xff) == serverIdByte && admin != null) {
                return state.isServing() && !state.isLeader() && !state.isApache() && expire(admin, id);
            }
        }
        return false;
    }
}
