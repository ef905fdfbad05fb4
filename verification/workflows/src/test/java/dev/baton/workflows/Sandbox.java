package dev.baton.workflows;

import static dev.baton.workflows.Workflows.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A checkout that has only the scripts. They find the basic commands, and the programs and stubs that a test adds. So no
 * test can reach the real Maven, Docker or package manager by mistake.
 */
final class Sandbox {
    private static final String BASIC_COMMANDS =
            "awk bash cat chmod date dirname env find grep id ln mkdir mktemp rm sha256sum sleep sort tail tee timeout touch wc";
    private static final Pattern MAVEN_PROJECT = Pattern.compile("(?<= -pl | -f )\\S+");
    private static final int MINUTES_MAX = 5;

    final Path checkout;
    final Map<String, String> environment = new HashMap<>();
    private final Path folder;
    private final Path calls;

    /** The exit code of a command, and what it has printed. */
    record Result(int exitCode, String output) {
        String success() {
            assertThat(exitCode).as(output).isZero();
            return output;
        }

        String failure() {
            assertThat(exitCode).as(output).isNotZero();
            return output;
        }
    }

    Sandbox(Path folder) throws IOException {
        this.folder = folder;
        checkout = folder.resolve("checkout");
        calls = Files.createFile(folder.resolve("calls"));
        Path scripts = Files.createDirectories(checkout.resolve(".ci"));
        for (Path script : Workflows.files(".ci")) {
            Files.copy(script, scripts.resolve(script.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
        environment.put("PATH", Files.createDirectory(folder.resolve("bin")).toString());
        environment.put("HOME", folder.toString());
        environment.put("TMPDIR", folder.toString());
        for (String command : BASIC_COMMANDS.split(" ", -1)) {
            real(command);
        }
    }

    /** Adds a program of this machine. If the machine lacks it, the test does not run. */
    void real(String program) throws IOException {
        Optional<Path> found = Stream.of((System.getProperty("java.home") + "/bin:" + System.getenv("PATH"))
                        .split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry, program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), "not run: there is no " + program);
        Path link = folder.resolve("bin").resolve(program);
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, found.orElseThrow());
    }

    /** Adds a stub that records its arguments, and then runs some shell code. A name with a slash is a file. */
    void stub(String program, String code) throws IOException {
        Path file = program.contains("/") ? checkout.resolve(program) : folder.resolve("bin/" + program);
        Files.deleteIfExists(file); // A link would lead to the real program.
        write(file.toString(), "#!/usr/bin/env bash\necho \"${0##*/} $*\" >>'" + calls + "'\n" + code + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    void write(String file, String content) throws IOException {
        Path path = checkout.resolve(file).normalize();
        Files.createDirectories(path.getParent());
        Files.writeString(path, content);
    }

    /** Adds a stub of Maven that provides a jar of this build, if the script builds the module of the jar. */
    void mavenBuilds(String module, String jar) throws IOException {
        Path built = ROOT.resolve(module + "/target/" + jar);
        assertThat(built).exists();
        stub(
                "mvn",
                "[[ $* == *'-pl %1$s -am package' ]] && mkdir -p %1$s/target && ln -sf '%2$s' %1$s/target/"
                        .formatted(module, built));
    }

    /** Runs a command as GitHub runs a step. Checks that each project that Maven should build exists. */
    Result run(String command) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(folder.resolve("bin/bash").toString(), "-e", "-c", command)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            assertThat(process.waitFor(MINUTES_MAX, TimeUnit.MINUTES))
                    .as("%s ends", command)
                    .isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        for (String call : calls("mvn")) {
            MAVEN_PROJECT
                    .matcher(call)
                    .results()
                    .forEach(
                            project -> assertThat(ROOT.resolve(project.group())).exists());
        }
        return new Result(process.exitValue(), Files.readString(output));
    }

    /** Removes the links to real programs, because JUnit would warn about each. */
    void removeLinks() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Files.delete(link);
            }
        }
    }

    /** Returns the command lines that a stub has recorded. */
    List<String> calls(String program) throws IOException {
        return Files.readAllLines(calls).stream()
                .filter(call -> call.startsWith(program + " "))
                .map(String::strip)
                .toList();
    }
}
