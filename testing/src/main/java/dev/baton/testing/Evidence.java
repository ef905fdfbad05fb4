package dev.baton.testing;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes everything needed to diagnose a failed test to one directory: the failure, the injected faults, each member's
 * log and each client's events.
 */
final class Evidence {
    private static final String FOLDER = "baton-test-evidence";

    private Evidence() {}

    /** Returns the directory in the build output that holds the diagnostics of all failed tests. */
    static Path root() {
        boolean gradle = Files.isDirectory(Path.of("build")) && !Files.isDirectory(Path.of("target"));
        return Path.of(gradle ? "build" : "target", FOLDER);
    }

    /**
     * A suppressed exception that carries the diagnostics directory's path. JUnit prints it along with the failure, so
     * it needs no stack trace.
     */
    static final class Note extends Exception {
        private static final long serialVersionUID = 1;

        private Note(String message) {
            super(message, null, false, false);
        }

        @Override
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    /**
     * Writes the diagnostics and attaches a note with the directory's path to the failure.
     *
     * @param folder a directory for this test only, which does not have to exist
     * @param title the test's display name, which includes the seed of a generated test
     */
    static void write(Path folder, String title, Throwable failure, TestServers servers, Map<String, String> clients) {
        Map<String, String> files = new TreeMap<>();
        files.put("failure.txt", title + "\n" + servers.started() + "\n\n" + stackTrace(failure));
        files.put("faults.txt", servers.faults().toString());
        for (TestMember member : servers.recorded().members()) {
            files.put("member-" + member.id() + ".log", log(member));
        }
        clients.forEach((name, events) -> files.put("client-" + name + ".txt", events + "\n"));
        try {
            Files.createDirectories(folder);
            for (Map.Entry<String, String> file : files.entrySet()) {
                Files.writeString(folder.resolve(file.getKey()), file.getValue());
            }
            failure.addSuppressed(
                    new Note("The injected faults, server logs and client events are in " + folder.toAbsolutePath()));
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private static String log(TestMember member) {
        try {
            return member.log();
        } catch (RuntimeException e) {
            return "The log is not available: " + e + "\n";
        }
    }

    private static String stackTrace(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }
}
