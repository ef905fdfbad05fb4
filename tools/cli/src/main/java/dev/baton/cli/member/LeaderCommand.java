package dev.baton.cli.member;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.Srvr;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.FourLetterWord;
import dev.baton.cli.net.Problem;
import dev.baton.server.admin.contract.Fields;
import dev.baton.server.admin.contract.LeaderMove;
import dev.baton.server.admin.contract.MemberReport;
import dev.baton.server.stats.ServerMode;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the leader, and transfers leadership. */
@Command(
        name = "leader",
        description = "Shows the leader, or transfers leadership.",
        footer = {"", "Examples:", "  baton leader", "  baton leader move 3"})
public final class LeaderCommand implements Callable<Integer> {
    static final String HANDING_OVER = "Waiting for the leader to hand over";

    private static final Duration WAIT = Duration.ofSeconds(5);

    private final BatonCommand baton;

    public LeaderCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        Leader leader = Leader.find(baton);
        Member member = leader.state().member();
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("member", member == null ? null : member.id());
        object.put("address", leader.state().address().toString());
        baton.printer().print(leader.state().describe(), object);
        return ExitCode.OK;
    }

    /**
     * Transfers leadership to another member.
     *
     * @param to the new leader's server ID, or null for the most up-to-date follower
     */
    @Command(
            name = "move",
            description = {
                "Transfers leadership to another member. Writes pause for a few milliseconds.",
                "Requires the admin port of any member, and a leader that runs Baton."
            },
            footer = {"", "Examples:", "  baton leader move", "  baton leader move 3"})
    int move(
            @Parameters(
                            paramLabel = "MEMBER",
                            arity = "0..1",
                            description = "The new leader's server ID. Default: the most up-to-date follower.")
                    @Nullable
                    Long to,
            @Option(
                            names = "--if-leader",
                            description =
                                    "Do nothing unless the first server in --connect is the leader. Intended for shutdown scripts.")
                    boolean ifLeader)
            throws InterruptedException {
        ServerAddress first = ServerAddress.parse(baton.access().servers()).get(0);
        if (ifLeader && !leads(first)) {
            baton.printer().print("Nothing to do: " + first + " is not the leader.", Map.of("moved", false));
            return ExitCode.OK;
        }
        AdminClient admin = Leader.find(baton).requireAdmin();
        baton.output().progress().begin(HANDING_OVER);
        LeaderMove move = admin.post("move_leader" + (to == null ? "" : "?to=" + to), LeaderMove.class);
        String text = "Member " + move.leader() + " is now the leader. The transfer took " + move.millis() + " ms.";
        baton.printer().print(text, Fields.of(move));
        return ExitCode.OK;
    }

    /**
     * Returns whether a server is the leader. Queries only that server, so that a stop script neither waits for other
     * members nor fails without a quorum.
     */
    private boolean leads(ServerAddress server) {
        baton.output().progress().expect("a response from " + server);
        try {
            MemberReport srvr =
                    Srvr.parse(FourLetterWord.ask(server, "srvr", baton.access().tls(), (int)
                            baton.access().timeout(WAIT).toMillis()));
            return srvr != null && srvr.mode() == ServerMode.LEADER;
        } catch (ConnectException e) {
            return false;
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED, "Cannot tell whether " + server + " is the leader: " + Problem.of(e));
        }
    }
}
