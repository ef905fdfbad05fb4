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
            "Serves the web console for an ensemble whose servers have none, for example Apache ZooKeeper's.",
            "The console shows all members in one table. It runs until you stop this command."
        },
        footer = {"", "Example:", "  baton console --connect zk1:2181"})
public final class ConsoleCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Option(names = "--port", paramLabel = "PORT", description = "Port of the console on this machine. Default: 8090.")
    private int port = 8090;

    public ConsoleCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ConsoleServer server = new ConsoleServer(port, new EnsembleAnswers(baton))) {
            baton.printLine("The console is at http://localhost:" + server.port() + "/. Stop it with Ctrl-C.");
            String refusal = baton.findRefusal();
            if (refusal != null) {
                baton.printNote(refusal + " The console continues to connect.");
            }
            new CountDownLatch(1).await();
            return ExitCode.OK;
        }
    }
}
