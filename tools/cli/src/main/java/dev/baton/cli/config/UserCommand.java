package dev.baton.cli.config;

import java.util.List;

/** Prepares a command of the user, which gets the streams and the environment with which this tool was called. */
public final class UserCommand {
    private static final String LOCALE = "LC_ALL";

    private UserCommand() {}

    public static ProcessBuilder of(List<String> words) {
        ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
        // The script bin/baton may change the locale for this JVM. It passes the caller's as LC_ALL=value, if any.
        String original = System.getProperty("baton.callerLocale");
        if (original != null && original.isEmpty()) {
            builder.environment().remove(LOCALE);
        } else if (original != null) {
            builder.environment().put(LOCALE, original.substring(LOCALE.length() + 1));
        }
        return builder;
    }
}
