package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs programs such as helm and docker. */
final class Programs {
    private static final long MINUTES_MAX = 10;

    private Programs() {}

    /** The exit code of a program, its standard output and its standard error. */
    record Result(List<String> command, int code, String out, String err) {
        /** Returns the standard output. The program must have succeeded. */
        String success() {
            assertThat(code).as("%s%n%s%s", command, out, err).isZero();
            return out;
        }

        /** Returns all output. The program must have failed. */
        String failure() {
            assertThat(code).as("%s%n%s%s", command, out, err).isNotZero();
            return out + err;
        }
    }

    static boolean isInstalled(String program) {
        return run("sh", "-c", "command -v " + program).code() == 0;
    }

    static Result run(String... command) {
        return run(new ProcessBuilder(command));
    }

    static Result run(ProcessBuilder builder) {
        try {
            Path out = Files.createTempFile("baton", ".out");
            Path err = Files.createTempFile("baton", ".err");
            Process process = builder.redirectOutput(out.toFile())
                    .redirectError(err.toFile())
                    .start();
            try {
                process.getOutputStream().close();
                int code = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) ? process.exitValue() : -1;
                return new Result(builder.command(), code, Files.readString(out), Files.readString(err));
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + builder.command(), e);
        }
    }
}
