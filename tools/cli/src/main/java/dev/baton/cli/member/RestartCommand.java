package dev.baton.cli.member;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Restarts the members one after the other. */
@Command(
        name = "restart",
        description = {
            "Restarts all members, the leader last. Runs a command for each, and waits until it is back in sync.",
            "If the leader is Baton's, it first hands over the leadership."
        },
        footer = {"", "Example:", "  baton restart --rolling --exec 'ssh {host} systemctl restart baton'"})
public final class RestartCommand implements Callable<Integer> {
    private static final int STEADY_PROBES = 3;
    private static final long PROBE_MILLIS = 500;
    private static final long LAG_MAX = 1000;
    private static final String UPTIME = "uptime";

    private final BatonCommand baton;

    @Option(names = "--rolling", required = true, description = "One member at a time, which is the only way.")
    @SuppressWarnings("UnusedVariable") // the operator must give it, so that later versions can have another way
    private boolean rolling;

    @Option(
            names = "--exec",
            required = true,
            paramLabel = "COMMAND",
            description = "Restarts one member. {host}, {member} and {port} (of clients) stand for its values.")
    private String command = "";

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long the command may take, and then the member. Default: 600.")
    private long waitSeconds = 600;

    @Option(names = "--dry-run", description = "Only print the commands in their order.")
    private boolean dryRun;

    public RestartCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        List<MemberState> members = membersOf(EnsembleProbe.require(baton));
        members.sort(Comparator.comparing(MemberState::isLeader));
        if (dryRun) {
            members.forEach(member -> baton.printLine(commandOf(member)));
            return ExitCode.OK;
        }
        requireSpare(members);
        int done = 0;
        for (MemberState member : members) {
            MemberState before = handOver(member);
            double started = startOf(before, millis());
            awaitSync(members.size());
            baton.printNote("[" + ++done + "/" + members.size() + "] " + commandOf(member));
            execute(member);
            awaitRestart(member, started, members.size());
        }
        baton.printer().print("Restarted " + done + " members.", Map.of("count", done));
        return ExitCode.OK;
    }

    private void execute(MemberState member) throws InterruptedException, IOException {
        Process process =
                new ProcessBuilder("sh", "-c", commandOf(member)).inheritIO().start();
        if (!process.waitFor(waitSeconds, TimeUnit.SECONDS)) {
            process.destroy();
            throw stopped("The command for " + member.address() + " has not ended after " + waitSeconds + " s.");
        }
        if (process.exitValue() != 0) {
            throw stopped("The command for " + member.address() + " ended with code " + process.exitValue() + ".");
        }
    }

    private static CommandException stopped(String reason) {
        return new CommandException(ExitCode.FAILED, reason + " The remaining members have not been restarted.");
    }

    private List<MemberState> members() throws InterruptedException {
        return membersOf(EnsembleProbe.run(baton));
    }

    /** Returns the members without a former one, which can still run, and which {@code --connect} can still name. */
    static List<MemberState> membersOf(EnsembleState ensemble) {
        List<MemberState> states = new ArrayList<>(ensemble.members());
        if (states.stream().anyMatch(state -> state.member() != null)) {
            states.removeIf(state -> state.member() == null && !state.isServing() || ensemble.isRemoved(state));
        }
        return states;
    }

    private String commandOf(MemberState state) {
        Member member = state.member();
        return command.replace("{host}", state.address().host())
                .replace("{port}", Integer.toString(state.address().port()))
                .replace("{member}", member == null ? "" : Long.toString(member.id()));
    }

    /** Refuses to begin if a member is missing, because the restart of another could then stop all writes. */
    private static void requireSpare(List<MemberState> members) {
        for (MemberState member : members) {
            if (!member.isServing() || member.isBlocked() || member.isSeparate(members)) {
                throw new CommandException(
                        ExitCode.FAILED,
                        "Refused: " + member.address() + " does not serve in the ensemble. See 'baton status'.");
            }
        }
    }

    /**
     * Asks a leader of Baton to hand over. Another leader ends its leadership with an election. Returns the state of the
     * member before its restart.
     */
    private MemberState handOver(MemberState member) throws InterruptedException {
        MemberState now = find(member, EnsembleProbe.run(baton).members());
        if (now == null) {
            return member;
        }
        AdminClient admin = now.admin();
        if (now.isLeader() && admin != null) {
            try {
                baton.printNote("Member " + admin.post("move_leader").get("leader") + " leads now.");
            } catch (CommandException e) {
                baton.printNote("The restart of the leader needs an election: " + e.getMessage());
            }
        }
        return now;
    }

    private static @Nullable MemberState find(MemberState member, List<MemberState> states) {
        return states.stream()
                .filter(state -> state.isAt(member.address()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Waits until all members are in sync. After a change of the leader, a member with a slow disk needs many seconds for
     * this. Until then, the restart of another member can stop all writes.
     */
    private void awaitSync(int count) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(waitSeconds).toNanos();
        while (!isInSync(members(), count)) {
            if (System.nanoTime() > deadline) {
                throw stopped("Not all members are in sync after " + waitSeconds + " s. See 'baton status'.");
            }
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
        }
    }

    /**
     * Waits until a member has restarted, and all members are in sync. The command can end before the restart.
     *
     * @param started when the member last started, as {@link #startOf} returns it
     */
    private void awaitRestart(MemberState member, double started, int count) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(waitSeconds).toNanos();
        boolean restarted = false;
        boolean pending = false;
        boolean noted = false;
        int steady = 0;
        while (steady < STEADY_PROBES) {
            if (System.nanoTime() > deadline) {
                throw stopped(member.address() + (pending ? " has not restarted after " : " is not in sync after ")
                        + waitSeconds + " s.");
            }
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
            double begun = millis();
            List<MemberState> members = members();
            MemberState now = find(member, members);
            double lastStart = now == null ? Double.NaN : startOf(now, begun);
            boolean known = !Double.isNaN(started) && !Double.isNaN(lastStart);
            restarted = restarted || now == null || !now.isServing() || known && lastStart > started;
            pending = known && !restarted;
            steady = !pending && isInSync(members, count) ? steady + 1 : 0;
            if (!restarted && !noted) {
                noted = true;
                baton.printNote(
                        pending
                                ? "Waiting for the restart of " + member.address() + "."
                                : member.address()
                                        + " already serves. Without its admin HTTP, it is not known whether it"
                                        + " has restarted.");
            }
        }
    }

    /** Returns when a member started, on the clock of {@link #millis()}, or NaN if its admin HTTP does not answer. */
    private static double startOf(MemberState state, double nowMillis) {
        Double uptime = state.metric(UPTIME);
        return uptime == null ? Double.NaN : nowMillis - uptime;
    }

    private static double millis() {
        return System.nanoTime() / 1e6;
    }

    private static boolean isInSync(List<MemberState> members, int count) {
        MemberState leader = MemberState.findLeader(members).orElse(null);
        return leader != null
                && members.size() >= count
                && members.stream().allMatch(state -> {
                    long lag = state.isServing() && !state.isBlocked() ? state.lag(leader) : -1;
                    return lag >= 0 && lag <= LAG_MAX;
                });
    }
}
