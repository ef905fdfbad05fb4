package dev.baton.cli.console;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Serves the web console on this machine. */
@Command(
        name = "console",
        description = {
            "Serves the web console on this machine.",
            "It also shows jobs, queues and services, and works with Apache ZooKeeper. Runs until you press Ctrl-C.",
            "If it has a password or a certificate, it admits only browsers that have opened the address it prints."
        },
        footer = {"", "Example:", "  baton console --connect zk1:2181"})
public final class ConsoleCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Option(names = "--port", paramLabel = "PORT", description = "The local port to listen on. Default: 8090.")
    private int port = 8090;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The ensemble's name in the page header. Default: its hosts.")
    private String name = "";

    public ConsoleCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        // Reject a chroot: the servers report locks and history with full paths, which would refer to different znodes
        // under a chroot.
        baton.access().refuseChroot("/");
        try (EnsembleAnswers answers = new EnsembleAnswers(baton, name);
                ConsoleServer server = new ConsoleServer(
                        port, answers, /* needsKey= */ baton.access().hasCredentials())) {
            baton.output().printLine("The console is at " + server.address() + " (stop it with Ctrl-C)");
            String refusal = baton.access().findRefusal();
            if (refusal != null) {
                baton.output().printNote(refusal + " The console keeps retrying.");
            }
            new CountDownLatch(1).await();
            return ExitCode.OK;
        }
    }
}
