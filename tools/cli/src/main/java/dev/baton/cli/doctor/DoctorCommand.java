package dev.baton.cli.doctor;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Health;
import dev.baton.cli.output.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Looks for problems in an ensemble's configuration and environment. */
@Command(
        name = "doctor",
        description = {
            "Checks an ensemble or a zoo.cfg for common mistakes.",
            "With a configuration file, runs the server's startup checks on options, snapshots and logs, and checks this machine's host names, ports, disk, certificates and limits.",
            "Without a file, compares the running members' member lists, server IDs, settings, clocks and versions, and tries their ports.",
            "Both report the heap that Baton needs for the data, also for Apache ZooKeeper's files or servers.",
            "With --for apache, lists the znodes that Apache ZooKeeper would delete with this configuration."
        },
        footer = {
            "",
            "Examples:",
            "  baton doctor /etc/baton/zoo.cfg",
            "  baton doctor --for apache /etc/baton/zoo.cfg",
            "  baton doctor --connect zk1:2181"
        })
public final class DoctorCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "CONFIG", arity = "0..1", description = "The zoo.cfg of a server on this machine.")
    private @Nullable Path config;

    @Option(
            names = "--for",
            paramLabel = "apache",
            description = "Check this machine's data before you start Apache ZooKeeper on it.")
    private @Nullable NextServer next;

    @Option(
            names = "--no-data",
            description = "Skip loading the znodes, which takes as much memory as the server does.")
    private boolean noData;

    enum NextServer {
        APACHE
    }

    public DoctorCommand(BatonCommand baton) {
        this.baton = baton;
    }

    /** Returns exit code 3 if no client port answers, or else 1 if any check reports an error. Warnings do not affect it. */
    @Override
    public Integer call() throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        int exitCode = ExitCode.FAILED;
        if (next != null) {
            if (config == null) {
                throw new CommandException(ExitCode.USAGE, "Option --for requires the path of the server's zoo.cfg.");
            }
            findings.addAll(new ApacheCheck(config, ServerProcess.find(config)).findings());
        } else if (config == null) {
            EnsembleState ensemble = EnsembleProbe.require(baton);
            if (Health.of(ensemble).exitCode() == ExitCode.NOT_CONNECTED) {
                exitCode = ExitCode.NOT_CONNECTED;
            }
            findings.addAll(new EnsembleCheck(ensemble).findings());
            findings.addAll(PortCheck.of(ensemble));
            findings.addAll(new SettingsCheck(baton, ensemble).findings());
            findings.add(HeapCheck.of(baton, ensemble.members()));
            findings.add(RootAclCheck.of(baton, sessionServers(ensemble)));
        } else {
            baton.output().progress().begin("Checking");
            findings.addAll(new ConfigCheck(config, ServerProcess.find(config)).findings(!noData));
        }
        Table<Finding> table = new Table<Finding>()
                .column("RESULT", "result", Finding::level)
                .color(finding -> finding.level().color())
                .column("CHECK", "check", Finding::check)
                .column("DETAIL", "detail", Finding::detail);
        baton.printer().print(table, findings);
        boolean wrong = findings.stream().anyMatch(one -> one.level() == Finding.Level.ERROR);
        return wrong ? exitCode : ExitCode.OK;
    }

    /**
     * Returns the servers from the connect string, since the members' own addresses may be unreachable through a
     * tunnel.
     */
    private List<ServerAddress> sessionServers(EnsembleState ensemble) {
        if (ensemble.members().stream().noneMatch(state -> state.isServing() && !state.isBlocked())) {
            return List.of();
        }
        List<ServerAddress> servers =
                new ArrayList<>(ServerAddress.parse(baton.access().servers()));
        // Try the servers that are known to respond first.
        servers.sort(Comparator.comparing(server -> ensemble.members().stream()
                .noneMatch(state -> state.isServing() && state.address().equals(server))));
        return servers;
    }
}
