package dev.baton.cli.config;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Looks up settings that are not on the command line: first in the environment variable {@code BATON_NAME}, then in the
 * {@code name=value} line of the configuration file.
 */
public final class Settings {
    private static final String PREFIX = "BATON_";

    private final Map<String, String> environment;
    private final Terminal terminal;
    private final Properties file = new Properties();

    /** Creates settings from the given environment variables. {@code BATON_CONFIG} can name the configuration file. */
    public Settings(Map<String, String> environment, Path home) {
        this(environment, home, Terminal.NONE);
    }

    /** Creates settings for a command whose output may go to the given terminal. */
    public Settings(Map<String, String> environment, Path home, Terminal terminal) {
        this.environment = environment;
        this.terminal = "dumb".equals(environment.get("TERM")) ? terminal.dumb() : terminal;
        String named = environment.get(PREFIX + "CONFIG");
        Path path = named == null ? home.resolve(".baton").resolve("config") : Path.of(named);
        if (named != null || Files.exists(path)) {
            try (Reader reader = Files.newBufferedReader(path)) {
                file.load(reader);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the configuration file " + path, e);
            }
        }
    }

    /** Returns the settings of this process. */
    public static Settings ofProcess() {
        return new Settings(System.getenv(), home(), Terminal.ofProcess());
    }

    /** Returns the terminal. A dumb terminal gets plain output, as a pipe does. */
    public Terminal terminal() {
        return terminal;
    }

    /** Returns whether colored output is allowed, which it is unless the {@code NO_COLOR} variable has a value. */
    public boolean allowsColors() {
        return environment.getOrDefault("NO_COLOR", "").isEmpty();
    }

    /** Returns the home directory, which also holds the shell history. */
    public static Path home() {
        return Path.of(System.getProperty("user.home"));
    }

    /**
     * Returns the value of a setting, or null.
     *
     * @param name the name in the file, for example {@code connect}
     */
    public @Nullable String find(String name) {
        String variable = environment.get(variableOf(name));
        return variable == null ? file.getProperty(name) : variable;
    }

    /** Returns the name of the environment variable for a setting. */
    public static String variableOf(String name) {
        return PREFIX + name.toUpperCase(Locale.ROOT).replace('.', '_');
    }
}
