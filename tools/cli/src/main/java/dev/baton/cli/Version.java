package dev.baton.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/** The version of the command-line tool. */
public final class Version implements IVersionProvider {
    /** Returns the tool's version, for example {@code 0.1.0}. */
    public static String text() {
        Properties build = new Properties();
        try (InputStream in = Version.class.getResourceAsStream("build.properties")) {
            build.load(Objects.requireNonNull(in));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return build.getProperty("version");
    }

    @Override
    public String[] getVersion() {
        return new String[] {"baton " + text()};
    }

    /** Prints the version of this program. */
    @Command(
            name = "version",
            description = "Prints the version of this tool.",
            footer = {"", "Example:", "  baton version"})
    public static final class Show implements Callable<Integer> {
        private final BatonCommand baton;

        public Show(BatonCommand baton) {
            this.baton = baton;
        }

        @Override
        public Integer call() {
            String version = text();
            baton.printer().print("Baton CLI version: " + version, Map.of("version", version));
            return ExitCode.OK;
        }
    }
}
