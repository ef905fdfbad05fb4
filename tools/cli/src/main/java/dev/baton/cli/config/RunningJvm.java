package dev.baton.cli.config;

import java.nio.file.Path;

/** What it takes to start another JVM with the classes of this one. */
public final class RunningJvm {
    private RunningJvm() {}

    public static Path program() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    public static String classPath() {
        return System.getProperty("java.class.path");
    }
}
