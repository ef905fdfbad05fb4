package dev.baton.cli.config;

import dev.baton.server.file.ConfigText;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks up settings that are not on the command line: first in the environment variable {@code BATON_NAME}, then in the
 * {@code name=value} line of the configuration file.
 */
public final class Settings {
    private static final String PREFIX = "BATON_";

    private static final String KEYS = "connect, admin, auth, tls, tls.trust, tls.trust.password, tls.certificate,"
            + " tls.key, tls.password, allow.stale, output, timeout, actuator, actuator.auth";

    private final Map<String, String> environment;
    private final Terminal terminal;
    private final Map<String, String> file = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private @Nullable String problem;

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
            try {
                ConfigText.entries(path).forEach(entry -> add(entry, path));
            } catch (CharConversionException e) {
                problem = e.getMessage();
            } catch (IOException e) {
                problem = "Cannot read the configuration file " + path + ": " + e;
            } catch (IllegalArgumentException e) {
                problem = "Cannot use the configuration file " + path + ": " + e.getMessage();
            }
        }
    }

    /** Accepts only lines that have an effect, because ignoring one could turn off TLS. */
    private void add(ConfigText.Entry entry, Path path) {
        String key = entry.key();
        if (!List.of(KEYS.split(", ")).contains(key)) {
            // Do not quote the line, which may be a password.
            throw new IllegalArgumentException(
                    "line " + entry.line() + " has an unknown key. Expected one of " + KEYS + ".");
        }
        if (key.equals("tls") && entry.value().isEmpty()) {
            throw new IllegalArgumentException(
                    "line " + entry.line() + " has no value. Expected tls=true or tls=false.");
        }
        boolean isSecret = key.endsWith("auth") || key.endsWith(".password");
        if (isSecret) {
            ConfigText.warnOfSpaces(entry.untrimmedValue(), "The value of " + key + " in " + path, warnings::add);
        }
        file.put(key, isSecret ? entry.untrimmedValue() : entry.value());
    }

    /** Returns why the configuration file cannot be used, or null if it can. With a problem, only help may be shown. */
    public @Nullable String problem() {
        return problem;
    }

    /** Returns the warnings about the configuration file. */
    public List<String> warnings() {
        return List.copyOf(warnings);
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
        return variable == null ? file.get(name) : variable;
    }

    /** Returns the name of the environment variable for a setting. */
    public static String variableOf(String name) {
        return PREFIX + name.toUpperCase(Locale.ROOT).replace('.', '_');
    }
}
