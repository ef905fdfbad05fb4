package dev.baton.cli.member;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Interval;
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

/** Performs a rolling restart of the members. */
@Command(
        name = "restart",
        description = {
            "Restarts the members one at a time, the leader last.",
            "Runs your command for each member, and waits until that member is back in sync.",
            "A Baton leader transfers leadership before it is restarted."
        },
        footer = {"", "Example:", "  baton restart --rolling --exec 'ssh {host} systemctl restart baton'"})
public final class RestartCommand implements Callable<Integer> {
    private static final int STEADY_PROBES = 3;
    private static final long PROBE_MILLIS = 500;
    private static final long LAG_MAX = 1000;
    private static final String UPTIME = "uptime";

    private final BatonCommand baton;

    @Option(names = "--rolling", required = true, description = "Restart one member at a time. This is the only mode.")
    @SuppressWarnings("UnusedVariable") // required, so that later versions can add other restart modes
    private boolean rolling;

    @Option(
            names = "--exec",
            required = true,
            paramLabel = "COMMAND",
            description =
                    "The command that restarts one member. {host}, {member} and {port} are replaced with its host, server ID and client port.")
    private String command = "";

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = Interval.Seconds.class,
            description = "How long to wait for the command, and again for the member to rejoin. Default: 10m.")
    private Duration maxWait = Duration.ofMinutes(10);

    @Option(names = "--dry-run", description = "Print the commands in order without running them.")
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
        if (!process.waitFor(maxWait.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroy();
            throw stopped(
                    "The command for " + member.address() + " did not finish within " + maxWait.toSeconds() + " s.");
        }
        if (process.exitValue() != 0) {
            throw stopped("The command for " + member.address() + " exited with code " + process.exitValue() + ".");
        }
    }

    private static CommandException stopped(String reason) {
        return new CommandException(ExitCode.FAILED, reason + " The remaining members have not been restarted.");
    }

    private List<MemberState> members() throws InterruptedException {
        return membersOf(EnsembleProbe.runPatiently(baton));
    }

    /**
     * Returns the current members, excluding removed ones that may still be running and listed in {@code --connect}.
     */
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

    /** Refuses to start if a member is missing, because restarting another one could then stop all writes. */
    private static void requireSpare(List<MemberState> members) {
        for (MemberState member : members) {
            if (member.isServingOutOfReach()) {
                // Refuse, because clients may be unable to fail over to this member while another one restarts.
                throw new CommandException(ExitCode.FAILED, "Refused: " + member.address() + " " + member.outOfReach());
            }
            if (!member.isServing() || member.isBlocked() || member.isSeparate(members)) {
                throw new CommandException(
                        ExitCode.FAILED,
                        "Refused: " + member.address()
                                + " is not serving as part of the ensemble. See 'baton status'.");
            }
        }
    }

    /**
     * Asks a Baton leader to hand over leadership; restarting any other leader causes an election. Returns the state of
     * the member before its restart.
     */
    private MemberState handOver(MemberState member) throws InterruptedException {
        MemberState now = find(member, EnsembleProbe.runPatiently(baton).members());
        if (now == null) {
            return member;
        }
        AdminClient admin = now.admin();
        if (now.isLeader() && admin != null) {
            try {
                baton.printNote("Member " + admin.post("move_leader").get("leader") + " is now the leader.");
            } catch (CommandException e) {
                baton.printNote("Cannot transfer leadership, so restarting the leader will cause an election: "
                        + e.getMessage());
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
     * Waits until all members are in sync. After a leader change, a member with a slow disk needs many seconds for
     * this. Until then, restarting another member can stop all writes.
     */
    private void awaitSync(int count) throws InterruptedException {
        long deadline = System.nanoTime() + maxWait.toNanos();
        while (!isInSync(members(), count)) {
            if (System.nanoTime() > deadline) {
                throw stopped("Not all members are in sync after " + maxWait.toSeconds() + " s. See 'baton status'.");
            }
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
        }
    }

    /**
     * Waits until a member has restarted, and all members are in sync. The restart command may exit before the restart
     * takes place.
     *
     * @param started when the member last started, as {@link #startOf} returns it
     */
    private void awaitRestart(MemberState member, double started, int count) throws InterruptedException {
        long deadline = System.nanoTime() + maxWait.toNanos();
        boolean restarted = false;
        boolean pending = false;
        boolean noted = false;
        int steady = 0;
        while (steady < STEADY_PROBES) {
            if (System.nanoTime() > deadline) {
                throw stopped(member.address() + (pending ? " has not restarted after " : " is not in sync after ")
                        + maxWait.toSeconds() + " s.");
            }
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
            double begun = millis();
            List<MemberState> members = members();
            MemberState now = find(member, members);
            double lastStart = now == null ? Double.NaN : startOf(now, begun);
            // The member has restarted if it was seen down or has a later start time. An unknown start time is NaN,
            // which makes that comparison false.
            restarted = restarted || now == null || !now.isServing() || lastStart > started;
            pending = !Double.isNaN(started) && !restarted;
            steady = !pending && isInSync(members, count) ? steady + 1 : 0;
            if (!restarted && !noted) {
                noted = true;
                baton.printNote(
                        pending
                                ? "Waiting for " + member.address() + " to restart."
                                : member.address() + " is already serving. Cannot verify that it"
                                        + " restarted, because its admin port is unreachable.");
            }
        }
    }

    /**
     * Returns when a member started, on the clock of {@link #millis()}, or NaN if its admin HTTP endpoint does not
     * respond.
     */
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
                    boolean isUsable = state.isServing() && !state.isBlocked() && !state.isServingOutOfReach();
                    long lag = isUsable ? state.lag(leader) : -1;
                    return lag >= 0 && lag <= LAG_MAX;
                });
    }
}
