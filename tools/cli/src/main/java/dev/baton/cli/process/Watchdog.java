package dev.baton.cli.process;

import dev.baton.cli.config.RunningJvm;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Kills a {@link ProcessTree} if this process dies, even by {@code kill -9}. A shell waits on a pipe from this process,
 * and runs {@link #main} when the pipe closes. Does nothing on Windows, which has no such shell.
 */
public final class Watchdog implements AutoCloseable {
    private static final Path SHELL = Path.of("/bin/sh");

    /** Takes its values from variables, because {@code pkill -f baton} would match them in the arguments. */
    private static final String SCRIPT =
            "trap '' HUP INT QUIT TERM; read -r pid; read -r end; exec \"$JAVA\" \"$MAIN\" \"$MARK\" $pid";

    private final @Nullable Process shell;

    /** Starts to watch the processes that have, or will have, the environment variable {@code mark}. */
    public Watchdog(String mark) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(SHELL.toString(), "-c", SCRIPT)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        Map<String, String> variables = builder.environment();
        variables.put("JAVA", RunningJvm.program().toString());
        variables.put("CLASSPATH", RunningJvm.classPath());
        variables.put("MAIN", Watchdog.class.getName());
        variables.put("MARK", mark);
        shell = Files.isExecutable(SHELL) ? builder.start() : null;
    }

    /** Names the root of the tree. */
    public void watch(Process root) {
        if (shell != null) {
            new PrintStream(shell.getOutputStream(), /* autoFlush= */ true, StandardCharsets.US_ASCII)
                    .println(root.pid());
        }
    }

    /** Stops watching, and leaves the tree as it is. */
    @Override
    public void close() {
        if (shell != null) {
            shell.destroyForcibly();
        }
    }

    /** Kills the tree with the given mark and, if it is known, the given process ID of its root. */
    public static void main(String[] args) {
        List<ProcessHandle> roots = Arrays.stream(args, 1, args.length)
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .toList();
        new ProcessTree(roots, args[0]).stop(() -> true, note -> {});
    }
}
