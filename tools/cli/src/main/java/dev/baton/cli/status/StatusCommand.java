package dev.baton.cli.status;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.output.Colour;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the members of an ensemble. */
@Command(
        name = "status",
        description = {
            "Shows each member of the ensemble: its role, state, distance from the leader and version.",
            "Asks the given servers for the other members. Works with Apache ZooKeeper, too.",
            "Ends with 0 if all voters serve, 7 if one is missing, 1 if clients cannot write, 3 if no server answers."
        },
        footer = {"", "Examples:", "  baton status --connect zk1:2181", "  baton status --watch"})
public final class StatusCommand implements Callable<Integer> {
    private static final String UNREACHABLE = "UNREACHABLE";
    private static final double GIBIBYTE = 1 << 30;
    private static final String CLEAR_SCREEN = "\033[H\033[J";

    private final BatonCommand baton;

    @Option(
            names = "--watch",
            arity = "0..1",
            fallbackValue = "2",
            paramLabel = "SECONDS",
            description = "Repeat the output until Ctrl-C. Default: every 2 seconds.")
    private @Nullable Double watchSeconds;

    public StatusCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        if (watchSeconds != null && !(watchSeconds > 0)) {
            throw new CommandException(ExitCode.USAGE, "Option --watch needs more than 0 seconds.");
        }
        EnsembleState ensemble = EnsembleProbe.runBriefly(baton, List.of());
        if (watchSeconds == null) {
            return print(baton.printer(), ensemble);
        }
        while (true) {
            Printer printer = baton.printer();
            if (printer.format() == OutputFormat.TABLE) {
                baton.printLine((printer.isTerminal() ? CLEAR_SCREEN : "\n")
                        + Instant.now().truncatedTo(ChronoUnit.SECONDS));
            }
            print(printer, ensemble);
            printer.checkWritten();
            TimeUnit.MILLISECONDS.sleep((long) (watchSeconds * 1000));
            // With the last list, the probe also finds the members after the given server has ended.
            ensemble = EnsembleProbe.runBriefly(baton, ensemble.namedMembers());
        }
    }

    /** Prints the state, and returns the exit code. */
    private int print(Printer printer, EnsembleState ensemble) {
        List<MemberState> members = ensemble.members();
        @Nullable
        MemberState leader =
                members.stream().filter(MemberState::isLeader).findFirst().orElse(null);
        Table<MemberState> table = new Table<MemberState>()
                .column("MEMBER", "member", state -> idOf(state.member()))
                .column("ROLE", "role", MemberState::role)
                .column("ADDRESS", "address", state -> state.address().toString())
                .column("STATE", "state", state -> stateIn(ensemble, state))
                .colour(state -> colourOf(stateIn(ensemble, state)))
                .column("LAG", "lagTransactions", state -> lagOf(state, leader))
                .optionalColumns()
                .column(
                        "SYNC P99",
                        "syncMillisP99",
                        MemberState::syncMillis,
                        state -> withUnit(state.syncMillis(), 1, "ms"))
                .column("CONNECTIONS", "connections", StatusCommand::connections)
                .column(
                        "DISK FREE",
                        "diskFreeBytes",
                        MemberState::diskFreeBytes,
                        state -> withUnit(state.diskFreeBytes(), GIBIBYTE, "GiB"))
                .column("VERSION", "version", MemberState::version)
                .field("zxid", state -> state.zxid() < 0 ? null : "0x" + Long.toHexString(state.zxid()))
                .field("problem", MemberState::problem);
        printer.print(table, members);
        Health health = Health.of(ensemble);
        if (printer.format() == OutputFormat.TABLE) {
            baton.printLine("\n" + printer.inColour(health.colour(), health.sentence()));
            for (MemberState state : members) {
                if (state.neededMembers() != null) {
                    baton.printLine(state.address() + " elects no leader without member " + state.neededMembers()
                            + ", because other members have lost data. See 'No quorum' in the runbook.");
                } else if (state.isBlocked()) {
                    baton.printLine(state.address() + " " + state.problem() + ".");
                } else if (stateOf(state).equals(UNREACHABLE)) {
                    baton.printLine(state.address() + " does not answer: " + state.problem());
                } else if (state.isDiskFull()) {
                    baton.printLine(state.address() + " " + MemberState.DISK_FULL);
                } else if (state.isServing() && state.isDiskSlow()) {
                    baton.printLine(state.address() + " " + MemberState.DISK_SLOW);
                }
            }
        }
        return health.exitCode();
    }

    /**
     * Says in one sentence whether the ensemble works.
     *
     * @param exitCode 0 if clients can write, or 7 if they can although a voter is missing
     */
    record Health(String sentence, int exitCode) {
        private static final String ADD_MISSING = " If a member is missing here, add it to --connect.";

        Colour colour() {
            return exitCode == ExitCode.OK
                    ? Colour.NONE
                    : exitCode == ExitCode.VOTER_MISSING ? Colour.YELLOW : Colour.RED;
        }

        static Health of(EnsembleState ensemble) {
            List<MemberState> members = ensemble.members();
            List<MemberState> serving =
                    members.stream().filter(MemberState::isServing).toList();
            boolean isPartial = ensemble.namedMembers().isEmpty() || ensemble.votersWithoutAddress() > 0;
            if (members.stream().noneMatch(MemberState::isAnswering)) {
                return new Health("No server answers.", ExitCode.NOT_CONNECTED);
            }
            if (serving.isEmpty()) {
                return new Health(
                        isPartial
                                ? "No quorum: clients of these servers cannot write." + ADD_MISSING
                                : "No quorum: clients cannot write.",
                        ExitCode.FAILED);
            }
            Optional<MemberState> separate =
                    serving.stream().filter(state -> state.isSeparate(members)).findFirst();
            if (separate.isPresent()) {
                return new Health(separate.get().address() + " " + MemberState.SEPARATE, ExitCode.FAILED);
            }
            List<MemberState> blocked =
                    serving.stream().filter(MemberState::isBlocked).toList();
            if (!blocked.isEmpty()) {
                return new Health(ofBlocked(blocked, serving) + (isPartial ? ADD_MISSING : ""), ExitCode.FAILED);
            }
            String fine = serving.stream().anyMatch(state -> state.isDiskFull() || state.isDiskSlow()) ? "" : "Fine. ";
            if (serving.stream().anyMatch(MemberState::isStandalone)) {
                return new Health(fine + "A standalone server has no spare member.", ExitCode.OK);
            }
            if (ensemble.namedMembers().isEmpty()) {
                return new Health(
                        "Clients can write. No server shows the list of members. Give an identity with --auth, or name"
                                + " all servers with --connect.",
                        // Without the list, each server can be a voter.
                        serving.size() < members.size() ? ExitCode.VOTER_MISSING : ExitCode.OK);
            }
            return ofQuorum(fine, ensemble.voters(), ensemble.servingVoters(), ensemble.votersWithoutAddress());
        }

        private static String ofBlocked(List<MemberState> blocked, List<MemberState> serving) {
            String some = blocked.size() == serving.size()
                    ? ""
                    : " of "
                            + blocked.stream()
                                    .map(state -> state.address().toString())
                                    .collect(Collectors.joining(" and "));
            return "Clients" + some + " cannot write, or they wait long.";
        }

        private static Health ofQuorum(String fine, long voters, long alive, long unknown) {
            int exitCode = alive + unknown < voters ? ExitCode.VOTER_MISSING : ExitCode.OK;
            if (unknown > 0) {
                return new Health(
                        "Clients can write. The addresses of " + unknown + " of " + voters
                                + " voters are not known. Name all servers with --connect.",
                        exitCode);
            }
            long spare = alive - (voters / 2 + 1);
            if (spare < 0) {
                // A session was created, so the servers that do not answer here answer the others.
                return new Health(
                        "Clients can write, but only " + alive + " of " + voters + " voters answer this machine.",
                        exitCode);
            }
            String rest = spare == 0
                    ? "No member may fail."
                    : spare == 1 ? "One member may fail." : spare + " members may fail.";
            return new Health(
                    (alive == voters ? fine : (voters - alive) + " of " + voters + " voters do not serve. ") + rest,
                    exitCode);
        }
    }

    private static @Nullable Object idOf(@Nullable Member member) {
        return member == null ? null : (Object) member.id();
    }

    private static Colour colourOf(String state) {
        return switch (state) {
            case "ok" -> Colour.NONE;
            case "SLOW DISK", "DISK FULL", "NO MEMBER" -> Colour.YELLOW;
            default -> Colour.RED;
        };
    }

    private static String stateIn(EnsembleState ensemble, MemberState state) {
        if (state.isSeparate(ensemble.members())) {
            return "SEPARATE";
        }
        return ensemble.isRemoved(state) ? "NO MEMBER" : stateOf(state);
    }

    private static String stateOf(MemberState state) {
        if (!state.isServing()) {
            return state.isWithoutQuorum() ? "NO QUORUM" : UNREACHABLE;
        }
        if (state.isBlocked()) {
            return "NO WRITES";
        }
        if (state.isDiskFull()) {
            return "DISK FULL";
        }
        return state.isDiskSlow() ? "SLOW DISK" : "ok";
    }

    private static @Nullable Object lagOf(MemberState state, @Nullable MemberState leader) {
        if (leader == null || state.isLeader() || !state.isServing()) {
            return null;
        }
        long lag = state.lag(leader);
        return lag < 0 ? null : (Object) lag;
    }

    private static @Nullable Object connections(MemberState state) {
        String count = state.answer().get("Connections");
        // The question itself is a connection.
        return count == null ? null : (Object) Math.max(0, Long.parseLong(count) - 1);
    }

    private static String withUnit(@Nullable Double value, double unit, String name) {
        return value == null ? "-" : String.format(Locale.ROOT, "%.0f %s", value / unit, name);
    }
}
