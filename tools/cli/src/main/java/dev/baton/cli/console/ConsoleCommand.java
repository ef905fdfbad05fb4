package dev.baton.cli.console;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Serves the web console on this machine. */
@Command(
        name = "console",
        description = {
            "Serves the web console on this machine.",
            "It also shows jobs, queues, tasks and services, and works with Apache ZooKeeper. Runs until you press Ctrl-C.",
            "If it has a password or a certificate, it admits only browsers that have opened the address it prints."
        },
        footer = {"", "Example:", "  baton console --connect zk1:2181"})
public final class ConsoleCommand implements Callable<Integer> {
    /** Shorter than the time after which the page considers the console itself unresponsive. */
    private static final Duration ACTUATOR_TIMEOUT = Duration.ofSeconds(8);

    private final BatonCommand baton;

    @Option(names = "--port", paramLabel = "PORT", description = "The local port to listen on. Default: 8090.")
    private int port = 8090;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The ensemble's name in the page header. Default: its hosts.")
    private String name = "";

    @Option(
            names = "--actuator",
            paramLabel = "URL",
            description =
                    "The Actuator endpoint of the application whose tasks to show, such as http://orders:8080/actuator/baton. Variable: BATON_ACTUATOR.")
    private @Nullable String actuator;

    @Option(
            names = "--actuator-auth",
            paramLabel = "LOGIN",
            description =
                    "Its credentials: basic:USER:PASSWORD or bearer:TOKEN. Prefer the variable BATON_ACTUATOR_AUTH, which other users cannot see.")
    private @Nullable String actuatorAuth;

    public ConsoleCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        // Reject a chroot: the servers report locks and history with full paths, which would refer to different znodes
        // under a chroot.
        baton.access().refuseChroot("/");
        String url = setting(actuator, "actuator");
        String login = url == null ? null : setting(actuatorAuth, "actuator.auth");
        ActuatorClient endpoint = url == null
                ? null
                : new ActuatorClient(url, login, baton.access().timeout(ACTUATOR_TIMEOUT));
        boolean needsKey = baton.access().hasCredentials() || login != null;
        try (EnsembleAnswers answers = new EnsembleAnswers(baton, name);
                ConsoleServer server = new ConsoleServer(port, answers, new TaskAnswers(endpoint), needsKey)) {
            baton.output().printLine("The console is at " + server.address() + " (stop it with Ctrl-C)");
            String refusal = baton.access().findRefusal();
            if (refusal != null) {
                baton.output().printNote(refusal + " The console keeps retrying.");
            }
            new CountDownLatch(1).await();
            return ExitCode.OK;
        }
    }

    /** Returns the value of an option, or else that of its variable or its line in the file; null if it is empty. */
    private @Nullable String setting(@Nullable String option, String key) {
        String value = option == null ? baton.find(key) : option;
        return value == null || value.isEmpty() ? null : value;
    }
}
