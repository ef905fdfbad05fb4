package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Simulated machines with systemd, on which a test runs operator commands verbatim. The {@code machines.sh} script
 * builds them from Linux namespaces, which requires root privileges.
 */
final class Machines implements AutoCloseable {
    private static final Path SCRIPT = Path.of("src/test/machines/machines.sh");
    /** The timeout for a command. One line can start several JVMs, each of which takes seconds on a busy machine. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final String PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private final Process lab;
    private final Map<String, String> processes = new LinkedHashMap<>();

    /** The output and the exit code of a command. */
    record Result(String output, int code) {}

    private Machines(Process lab) {
        this.lab = lab;
    }

    /** Starts the simulated machines, with the distribution archive unpacked in {@code /opt/baton} on each. */
    static Machines start(Path directory, Path archive, List<String> names) throws IOException {
        // Detach the script, so that neither a SIGKILL of the build's process group nor .ci/remove-leftovers kills it.
        // Only the script can unfreeze the simulated disks, which it does when this JVM exits.
        List<String> command = new ArrayList<>(List.of(
                "setsid",
                "env",
                "--unset=BATON_TEST_OWNER",
                "unshare",
                "--mount",
                "--net",
                "sh",
                SCRIPT.toAbsolutePath().toString(),
                directory.toString(),
                System.getProperty("java.home"),
                archive.toAbsolutePath().toString()));
        command.addAll(names);
        Machines machines = new Machines(new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
        BufferedReader lines = machines.lab.inputReader(StandardCharsets.UTF_8);
        for (String name : names) {
            String line = lines.readLine();
            assertThat(line).as("process of the machine " + name).startsWith(name + " ");
            machines.processes.put(name, line.substring(name.length() + 1));
        }
        for (String name : names) {
            await(name)
                    .atMost(LIMIT)
                    .until(() -> machines.run(name, "systemctl is-active basic.target")
                                    .code()
                            == 0);
        }
        return machines;
    }

    /** Returns whether this system allows creating the machines. */
    static boolean arePossible() {
        return Files.isExecutable(Path.of("/lib/systemd/systemd"))
                && finish(new ProcessBuilder("unshare", "--mount", "--net", "true"))
                                .code()
                        == 0;
    }

    /** Runs a shell command as root on a machine's terminal, and answers every prompt with yes. */
    Result run(String machine, String line) {
        return finish(new ProcessBuilder(
                "nsenter",
                "--all",
                "--target",
                processes.get(machine),
                "env",
                "-i",
                PATH,
                "HOME=/root",
                "SHELL=/bin/bash",
                "script",
                "--quiet",
                "--return",
                "--command",
                line,
                "/dev/null"));
    }

    /** Returns the path through which a test can read or change a file on a machine. */
    Path file(String machine, String path) {
        return Path.of("/proc/" + processes.get(machine) + "/root" + path);
    }

    /** Starts a program on an additional host in the network, with the address 10.0.7.12. */
    Process startClient(String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("nsenter", "--net", "--target", Long.toString(lab.pid())));
        words.addAll(List.of(command));
        return new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Runs a program to completion. */
    static Result finish(ProcessBuilder builder) {
        try {
            Path output = Files.createTempFile("baton-output-", ".txt");
            Process process = builder.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            // Keep the input open, or the script program would wait for several seconds before it exits.
            answerYes(process);
            boolean ended = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
            process.destroyForcibly();
            String text = Files.readString(output).replace("\r", "");
            Files.delete(output);
            return new Result(text, ended ? process.exitValue() : -1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private static void answerYes(Process process) {
        try {
            process.getOutputStream().write("y\n".getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
        } catch (IOException e) {
            // The program has exited without prompting.
        }
    }

    @Override
    public void close() {
        try {
            lab.getOutputStream().close();
            assertThat(lab.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
