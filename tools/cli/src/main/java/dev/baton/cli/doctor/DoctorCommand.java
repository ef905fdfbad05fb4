package dev.baton.cli.doctor;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.output.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Looks for mistakes in the configuration and the surroundings of an ensemble. */
@Command(
        name = "doctor",
        description = {
            "Looks for known mistakes.",
            "With a configuration file it checks options, snapshots and logs as a start of the server does. It also checks this machine: names, ports, disk, certificates, limits.",
            "Without one it compares the running members: lists, numbers, clocks and versions.",
            "With --for apache it lists the znodes that Apache ZooKeeper would delete with this configuration."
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

    @Parameters(paramLabel = "CONFIG", arity = "0..1", description = "The file zoo.cfg of a server on this machine.")
    private @Nullable Path config;

    @Option(
            names = "--for",
            paramLabel = "apache",
            description = "Check the data of this machine before Apache ZooKeeper starts on them.")
    private @Nullable NextServer next;

    @Option(names = "--no-data", description = "Do not load the znodes, which needs as much memory as the server.")
    private boolean noData;

    enum NextServer {
        APACHE
    }

    public DoctorCommand(BatonCommand baton) {
        this.baton = baton;
    }

    /** Returns 1 if there is an error; a warning does not count. */
    @Override
    public Integer call() throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        if (next != null) {
            if (config == null) {
                throw new CommandException(ExitCode.USAGE, "Option --for needs the file zoo.cfg of the server.");
            }
            findings.addAll(new ApacheCheck(config, ServerProcess.find(config)).findings());
        } else if (config == null) {
            findings.addAll(new EnsembleCheck(EnsembleProbe.require(baton)).findings());
        } else {
            baton.progress().begin("Checking", 0, () -> 0);
            findings.addAll(new ConfigCheck(config, ServerProcess.find(config)).findings(!noData));
        }
        Table<Finding> table = new Table<Finding>()
                .column("RESULT", "result", Finding::level)
                .colour(finding -> finding.level().colour())
                .column("CHECK", "check", Finding::check)
                .column("DETAIL", "detail", Finding::detail);
        baton.printer().print(table, findings);
        boolean wrong = findings.stream().anyMatch(one -> one.level() == Finding.Level.ERROR);
        return wrong ? ExitCode.FAILED : ExitCode.OK;
    }
}
