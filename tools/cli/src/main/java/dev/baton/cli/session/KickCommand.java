package dev.baton.cli.session;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.member.Leader;
import dev.baton.cli.net.AdminClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends sessions. */
@Command(
        name = "kick",
        description = {
            "Ends a session, or all sessions of a host. Their ephemeral znodes disappear, and their locks are free.",
            "Needs the admin HTTP of the leader, which must be Baton's."
        },
        footer = {"", "Examples:", "  baton kick 0x1a296d2e6bf0000", "  baton kick --dry-run 10.0.7.12"})
public final class KickCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "SESSION|HOST", description = "A session id with 0x, or the IP address of clients.")
    private String target = "";

    @Option(names = "--dry-run", description = "Only show the sessions.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    public KickCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        AdminClient leader = Leader.find(baton).requireAdmin();
        if (target.startsWith("0x") && !dryRun) {
            return expire(leader, List.of(target));
        }
        List<SessionInfo> sessions = SessionInfo.ofEnsemble(baton).stream()
                .filter(session ->
                        session.host().equals(target) || session.hexId().equals(target))
                .toList();
        if (sessions.isEmpty()) {
            throw new CommandException(ExitCode.FAILED, "There is no connected session of " + target + ".");
        }
        if (dryRun) {
            baton.printer().print(SessionsCommand.table(), sessions);
            baton.printNote("Would end " + sessions.size() + " sessions.");
            return ExitCode.OK;
        }
        baton.confirm(yes, "End " + sessions.size() + " sessions of " + target + "?");
        return expire(leader, sessions.stream().map(SessionInfo::hexId).toList());
    }

    private int expire(AdminClient leader, List<String> ids) {
        int count = 0;
        for (String id : ids) {
            count += Boolean.TRUE.equals(leader.post("expire_session?id=" + id).get("expired")) ? 1 : 0;
        }
        baton.printer().print("Ended " + count + " of " + ids.size() + " sessions.", Map.of("count", count));
        if (count < ids.size()) {
            baton.printNote("The others do not exist any more.");
        }
        return count == ids.size() ? ExitCode.OK : ExitCode.FAILED;
    }
}
