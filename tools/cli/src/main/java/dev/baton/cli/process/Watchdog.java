package dev.baton.cli.process;

import dev.baton.cli.config.RunningJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A second JVM that kills a {@link ProcessTree} if this one dies or is suspended, as by {@code kill -9} or Ctrl-Z. It
 * reads lines from a pipe, each with the time at which it was sent, the milliseconds to wait from then for the next line,
 * and the IDs of the tree's processes.
 * Does nothing on Windows.
 */
public final class Watchdog implements AutoCloseable {
    static final String SHELL = "/bin/sh";

    private static final String DISMISSED = "dismissed";

    /**
     * The pause spares a short command the second JVM. The second attempt is for {@code pkill java}. The values come from
     * variables, so that {@code pkill -f baton} does not match the shell. The options for other JVMs could choose another
     * collector, or open a port that is taken.
     */
    private static final String WATCH = """
            trap '' HUP INT QUIT TERM TSTP PIPE
            unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
            sleep 1
            watch() { "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$MAIN" "$MARK"; }
            watch || watch""";

    /** Leaves the process group if the system has the program for that, because SIGKILL may go to the whole group. */
    private static final String DETACH = "exec $(command -v setsid) /bin/sh -c \"$WATCH\"";

    private final @Nullable Process shell;

    private volatile boolean dismissed;

    /**
     * Starts to watch the processes that have, or will have, the environment variable {@code mark}.
     *
     * @param notes receives a message if the watchdog fails
     */
    Watchdog(String mark, Consumer<String> notes) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(SHELL, "-c", DETACH).redirectErrorStream(true);
        Map<String, String> variables = builder.environment();
        variables.put("WATCH", WATCH);
        variables.put("JAVA", RunningJvm.program().toString());
        variables.put("CLASSPATH", RunningJvm.classPath());
        variables.put("MAIN", Watchdog.class.getName());
        variables.put("MARK", mark);
        shell = hasShell() ? builder.start() : null;
        if (shell != null) {
            shell.onExit().thenAccept(ended -> reportFailure(ended, notes));
        }
    }

    private void reportFailure(Process ended, Consumer<String> notes) {
        if (!dismissed && ended.exitValue() != 0) {
            notes.accept("The watchdog has failed with exit code " + ended.exitValue()
                    + ", so the command would outlive the lock if baton were killed or suspended. "
                    + ended.inputReader().lines().distinct().collect(Collectors.joining(" ")));
        }
    }

    static boolean hasShell() {
        return Files.isExecutable(Path.of(SHELL));
    }

    /** Lets the tree run for the given time, unless this process dies first. */
    void allow(ProcessTree tree, Duration time) {
        send(tree.members().stream()
                .map(member -> " " + member.pid())
                .collect(Collectors.joining("", System.currentTimeMillis() + " " + time.toMillis(), "")));
    }

    /** Stops watching, and leaves the tree as it is. */
    @Override
    public void close() {
        dismissed = true;
        send(DISMISSED);
        if (shell != null) {
            shell.destroyForcibly();
        }
    }

    private void send(String line) {
        if (shell != null) {
            new PrintStream(shell.getOutputStream(), /* autoFlush= */ true, StandardCharsets.US_ASCII).println(line);
        }
    }

    /** Runs the watchdog for the tree whose mark is the only argument. */
    public static void main(String[] args) {
        watch(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII)), args[0]);
    }

    static void watch(BufferedReader pipe, String mark) {
        List<ProcessHandle> members = List.of();
        for (String line = next(pipe, Integer.MAX_VALUE); !line.isEmpty(); ) {
            if (line.equals(DISMISSED)) {
                return;
            }
            long[] numbers =
                    Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
            members = Arrays.stream(numbers, 2, numbers.length)
                    .boxed()
                    .flatMap(pid -> ProcessHandle.of(pid).stream())
                    .toList();
            // The first lines have waited in the pipe while this JVM started.
            long waited = Math.clamp(System.currentTimeMillis() - numbers[0], 0, Math.max(0, numbers[1]));
            line = next(pipe, numbers[1] - waited);
        }
        new ProcessTree(members, mark).stop(() -> true, note -> {});
    }

    /** Returns the next line, or an empty one if the pipe closes or the time runs out. */
    private static String next(BufferedReader pipe, long millis) {
        try {
            // A line that has arrived counts even if no time is left.
            if (pipe.ready()) {
                return readLine(pipe);
            }
        } catch (IOException e) {
            return "";
        }
        return CompletableFuture.supplyAsync(() -> readLine(pipe))
                .completeOnTimeout("", millis, TimeUnit.MILLISECONDS)
                .join();
    }

    private static String readLine(BufferedReader pipe) {
        try {
            return Objects.requireNonNullElse(pipe.readLine(), "");
        } catch (IOException e) {
            return "";
        }
    }
}
