package dev.baton.cli.status;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Interval;
import dev.baton.cli.ensemble.Diagnosis;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Health;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.output.Color;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the members of an ensemble. */
@Command(
        name = "status",
        description = {
            "Shows the role, state, lag and version of each member.",
            "Asks a Baton admin port, or else each server with srvr, which also works with Apache ZooKeeper.",
            "Exits with 0 if all voters are serving, 7 if one is missing, unreachable or unknown, 1 if clients cannot write or a limit refuses them all, and 3 if no client port in --connect answers."
        },
        footer = {"", "Examples:", "  baton status --connect zk1:2181", "  baton status --watch"})
public final class StatusCommand implements Callable<Integer> {
    private static final double GIBIBYTE = 1 << 30;

    private final BatonCommand baton;

    @Option(
            names = "--watch",
            arity = "0..1",
            fallbackValue = "2",
            paramLabel = "DURATION",
            converter = Interval.Seconds.class,
            description = "Refresh at this interval until you press Ctrl-C. Default: 2s.")
    private @Nullable Duration watchInterval;

    public StatusCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        if (watchInterval != null && watchInterval.toMillis() == 0) {
            throw new CommandException(ExitCode.USAGE, "Option --watch must be at least 1ms.");
        }
        EnsembleState ensemble = probe(List.of());
        if (watchInterval == null) {
            return print(baton.printer(), ensemble);
        }
        while (true) {
            Printer printer = baton.printer();
            if (printer.format() == OutputFormat.TABLE) {
                printer.clearScreen();
                baton.output()
                        .printLine(Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
            }
            print(printer, ensemble);
            printer.checkWritten();
            TimeUnit.MILLISECONDS.sleep(watchInterval.toMillis());
            // Pass the previous member list, so that the probe still finds the members after the given server has
            // stopped.
            ensemble = probe(ensemble.namedMembers());
        }
    }

    private EnsembleState probe(List<Member> lastList) throws InterruptedException {
        baton.output().expectResponse(baton.access());
        return EnsembleProbe.runBriefly(baton.access(), lastList);
    }

    /** Prints the ensemble's state, and returns the exit code. */
    private int print(Printer printer, EnsembleState ensemble) {
        List<MemberState> members = ensemble.members();
        @Nullable
        MemberState leader =
                members.stream().filter(MemberState::isLeader).findFirst().orElse(null);
        Table<MemberState> table = new Table<MemberState>()
                .column("MEMBER", "member", state -> state.id() < 0 ? null : state.id())
                .column("ROLE", "role", MemberState::role)
                .column("ADDRESS", "address", state -> state.address().toString())
                .column("STATE", "state", state -> Diagnosis.of(state, ensemble).label())
                .color(state -> colorOf(Diagnosis.of(state, ensemble).level()))
                .column("LAG", "lagTransactions", state -> lagOf(state, leader))
                .optionalColumns()
                .column(
                        "SYNC P99",
                        "syncMillisP99",
                        MemberState::syncMillis,
                        state -> withUnit(state.syncMillis(), 1, "ms"))
                .column("CONNECTIONS", "connections", MemberState::connections)
                .column(
                        "DISK FREE",
                        "diskFreeBytes",
                        MemberState::diskFreeBytes,
                        state -> withUnit(state.diskFreeBytes(), GIBIBYTE, "GiB"))
                .column("VERSION", "version", MemberState::version)
                .field("zxid", state -> state.zxid() < 0 ? null : "0x" + Long.toHexString(state.zxid()))
                .field("problem", state -> problemOf(state, ensemble))
                .field("waiting", MemberState::waiting);
        ensemble.notes().forEach(baton.output()::printNote);
        printer.print(table, members);
        Health health = Health.of(ensemble);
        if (printer.format() == OutputFormat.TABLE) {
            printVerdict(printer, health.verdict());
            for (MemberState state : members) {
                Stream.of(Diagnosis.of(state, ensemble).text(), state.waiting())
                        .filter(Objects::nonNull)
                        .forEach(text -> printer.printLine(Color.NONE, state.address() + " " + text));
            }
            Condition headline = health.verdict().findings().get(0).condition();
            for (Verdict.Finding finding : Health.conditionsOf(ensemble)) {
                String text = finding.condition() == headline ? finding.detail() : finding.text();
                if (!text.isEmpty()) {
                    printer.printLine(Color.NONE, text);
                }
            }
        }
        return health.exitCode();
    }

    /**
     * Prints the details of informational findings, such as what is unknown, and then the most important finding. Other
     * warnings and errors are explained by the lines that follow, about individual members and conditions.
     */
    private void printVerdict(Printer printer, Verdict verdict) {
        baton.output().printLine("");
        for (Verdict.Finding finding : verdict.findings()) {
            boolean isProblem = finding.level() == Verdict.Level.WARNING || finding.level() == Verdict.Level.ERROR;
            if (!isProblem && !finding.detail().isEmpty()) {
                printer.printLine(Color.NONE, finding.detail());
            }
        }
        printer.printLine(colorOf(verdict.level()), verdict.sentence());
    }

    private static Color colorOf(Verdict.Level level) {
        return switch (level) {
            case GOOD -> Color.NONE;
            case UNKNOWN, WARNING -> Color.YELLOW;
            case ERROR -> Color.RED;
        };
    }

    private static @Nullable String problemOf(MemberState state, EnsembleState ensemble) {
        if (state.dataProblem() != null) {
            return state.dataProblem();
        }
        MemberState port = ensemble.silentPortOf(state);
        return Objects.toString((port == null ? state : port).problem(), state.networkProblem());
    }

    private static @Nullable Object lagOf(MemberState state, @Nullable MemberState leader) {
        if (leader == null || state.isLeader() || !state.isServing()) {
            return null;
        }
        long lag = state.lag(leader);
        return lag < 0 ? null : (Object) lag;
    }

    private static String withUnit(@Nullable Double value, double unit, String name) {
        return value == null ? "-" : String.format(Locale.ROOT, "%.0f %s", value / unit, name);
    }
}
