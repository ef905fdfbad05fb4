package dev.baton.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A copy of this repository without build output. A test modifies its files and runs its scripts. */
record Checkout(Path root) {
    /** The exit code and the output of a script. */
    private record Result(int exitCode, String output) {}

    static Checkout copyTo(Path folder) throws IOException {
        for (Path file : Repository.files("")) {
            Path copy = folder.resolve(Repository.ROOT.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
        }
        return new Checkout(folder);
    }

    /** Skips the test if a program is missing. */
    static void assumeInstalled(String... programs) {
        for (String program : programs) {
            assumeTrue(
                    Stream.of(System.getenv("PATH").split(File.pathSeparator))
                            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
                    "not run: " + program + " is not installed. See docs/contributing/site.md");
        }
    }

    /** Replaces a string that the file must contain. */
    void replace(String file, String text, String replacement) throws IOException {
        String content = Files.readString(root.resolve(file));
        assertThat(content).as(file).contains(text);
        Files.writeString(root.resolve(file), content.replace(text, replacement));
    }

    private Result run(String... command) throws IOException, InterruptedException {
        Path output = root.resolve("output.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        Process process = builder.start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES))
                    .as("%s ends", command[0])
                    .isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        return new Result(process.exitValue(), Files.readString(output));
    }

    void assertSucceeds(String... command) throws IOException, InterruptedException {
        Result result = run(command);
        assertThat(result.exitCode()).as("%s", result.output()).isZero();
    }

    /** Runs a script that must fail, and returns its output. */
    String failureOf(String... command) throws IOException, InterruptedException {
        Result result = run(command);
        assertThat(result.exitCode()).as("%s", result.output()).isNotZero();
        return result.output();
    }
}
