package dev.baton.cli.member;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.Member;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and moves the leadership. */
@Command(
        name = "leader",
        description = "Shows the leader.",
        footer = {"", "Examples:", "  baton leader", "  baton leader move 3"})
public final class LeaderCommand implements Callable<Integer> {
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
        String name = member == null ? "" : "member " + member.id() + " at ";
        baton.printer().print(name + leader.state().address(), object);
        return ExitCode.OK;
    }

    /**
     * Moves the leadership to another member.
     *
     * @param to the number of the member, or null for the most current follower
     */
    @Command(
            name = "move",
            description = {
                "Moves the leadership to another member, which interrupts writes for some milliseconds.",
                "Needs the admin HTTP of the leader, which must be Baton's."
            },
            footer = {"", "Examples:", "  baton leader move", "  baton leader move 3"})
    int move(
            @Parameters(paramLabel = "MEMBER", arity = "0..1", description = "Default: the most current follower.")
                    @Nullable
                    Long to,
            @Option(
                            names = "--if-leader",
                            description =
                                    "Do nothing if the first server of --connect does not lead. For stop scripts.")
                    boolean ifLeader)
            throws InterruptedException {
        Leader leader = Leader.find(baton);
        ServerAddress first = ServerAddress.parse(baton.servers()).get(0);
        if (ifLeader && !leader.state().isAt(first)) {
            baton.printer().print("Nothing to do: " + first + " does not lead.", Map.of("moved", false));
            return ExitCode.OK;
        }
        Map<String, @Nullable Object> answer =
                leader.requireAdmin().post("move_leader" + (to == null ? "" : "?to=" + to));
        answer.remove("command");
        answer.remove("error");
        baton.printer()
                .print(
                        "Member " + answer.get("leader") + " leads. The change took " + answer.get("millis") + " ms.",
                        answer);
        return ExitCode.OK;
    }
}
