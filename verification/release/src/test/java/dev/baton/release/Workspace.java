package dev.baton.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.transform.TransformerFactory;
import javax.xml.transform.dom.DOMSource;
import javax.xml.transform.stream.StreamResult;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * A folder in which tests run shell commands, and in which {@code mvn} finds the release as if it were on Maven
 * Central.
 *
 * <p>This Maven uses the user's settings. Its local repository links to everything in the user's repository except
 * Baton's artifacts, so it downloads no library twice and leaves no Baton artifact behind.
 */
final class Workspace implements AutoCloseable {
    /** JVM options for a short-lived process. */
    static final String JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private static final int COMMAND_MINUTES_MAX = 20;

    private final Path folder;
    private final Map<String, String> environment = new HashMap<>();

    /** The exit code of a command, and what it printed. */
    record Result(int exitCode, String output) {
        String success() {
            assertThat(exitCode).as("%s", output).isZero();
            return output;
        }

        String failure() {
            assertThat(exitCode).as("%s", output).isNotZero();
            return output;
        }
    }

    Workspace(Path folder, Path releases) throws Exception {
        this.folder = folder;
        Path users = Path.of(System.getProperty("baton.test.repository"));
        link(users, localRepository(), "dev");
        link(users.resolve("dev"), localRepository().resolve("dev"), "baton");

        Path userSettings = Path.of(System.getProperty("baton.test.userSettings"));
        addProgram(
                "mvn",
                "exec '%s/bin/mvn' -B -ntp -gs '%s' %s '-Dmaven.repo.local=%s' \"$@\""
                        .formatted(
                                System.getProperty("baton.test.maven"),
                                writeGlobalSettings(releases),
                                Files.exists(userSettings) ? "-s '" + userSettings + "'" : "",
                                localRepository()));
        String java = System.getProperty("java.home");
        set("JAVA_HOME", java);
        set("PATH", String.join(File.pathSeparator, folder + "/bin", java + "/bin", System.getenv("PATH")));
        set("MAVEN_OPTS", System.getenv().getOrDefault("MAVEN_OPTS", "") + " " + JVM_OPTIONS);
    }

    Path localRepository() {
        return folder.resolve("local-repository");
    }

    /** Sets an environment variable for all later commands. */
    void set(String variable, String value) {
        environment.put(variable, value);
    }

    /** Adds a shell script that shadows the program of this name. */
    void addProgram(String name, String script) throws IOException {
        Path file = Files.createDirectories(folder.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    Result run(Path directory, String command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder("bash", "-e", "-c", command)
                .directory(Files.createDirectories(directory).toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        if (!process.waitFor(COMMAND_MINUTES_MAX, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            throw new AssertionError(command + " did not finish: " + Files.readString(output));
        }
        return new Result(process.exitValue(), Files.readString(output));
    }

    /**
     * Adds the release repository to a copy of the global settings, with a mirror of its own so that a catch-all mirror
     * does not apply to it.
     */
    private Path writeGlobalSettings(Path releases) throws Exception {
        File global = new File(System.getProperty("baton.test.globalSettings"));
        var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        Document document = global.exists() ? parser.parse(global) : parser.newDocument();
        Element settings = child(document, document, "settings");
        String url = releases.toUri().toString();

        Element mirror = append(child(document, settings, "mirrors"), "mirror");
        append(mirror, "id").setTextContent("baton-release");
        append(mirror, "mirrorOf").setTextContent("baton-release");
        append(mirror, "url").setTextContent(url);
        Element profile = append(child(document, settings, "profiles"), "profile");
        append(profile, "id").setTextContent("baton-release");
        Element repository = append(append(profile, "repositories"), "repository");
        append(repository, "id").setTextContent("baton-release");
        append(repository, "url").setTextContent(url);
        append(append(repository, "releases"), "checksumPolicy").setTextContent("fail");
        append(child(document, settings, "activeProfiles"), "activeProfile").setTextContent("baton-release");

        Path file = folder.resolve("settings.xml");
        TransformerFactory.newInstance()
                .newTransformer()
                .transform(new DOMSource(document), new StreamResult(file.toFile()));
        return file;
    }

    /** Returns the only element of this name. Creates it below the parent if the document has none. */
    private static Element child(Document document, Node parent, String name) {
        Node found = document.getElementsByTagName(name).item(0);
        return (Element) (found != null ? found : parent.appendChild(document.createElement(name)));
    }

    private static Element append(Element parent, String name) {
        return (Element) parent.appendChild(parent.getOwnerDocument().createElement(name));
    }

    private static void link(Path from, Path to, String without) throws IOException {
        Files.createDirectories(to);
        if (Files.isDirectory(from)) {
            try (Stream<Path> entries = Files.list(from)) {
                for (Path entry : entries.toList()) {
                    if (!entry.getFileName().toString().equals(without)) {
                        Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
                    }
                }
            }
        }
    }

    /** Removes the links, so that nothing that deletes the folder can reach the user's repository. */
    @Override
    public void close() throws IOException {
        try (Stream<Path> entries = Files.walk(localRepository(), 2)) {
            for (Path entry : entries.filter(Files::isSymbolicLink).toList()) {
                Files.delete(entry);
            }
        }
    }
}
