package dev.baton.server.main;

import dev.baton.server.net.ServerEventLoop;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;

/**
 * Loads classes on another core while the server reads its data. This saves a third of the startup time of an empty
 * server.
 */
final class ClassPreloader {
    private static final String PASSWORD_MAC = "HmacSHA256";

    private ClassPreloader() {}

    /**
     * Starts loading and returns immediately. Errors are ignored here: they recur, and are reported, when the server
     * needs the class.
     */
    static void begin() {
        Thread thread = new Thread(ClassPreloader::run, "baton-preload");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, cause) -> {});
        thread.start();
    }

    private static void run() {
        ServerEventLoop.preload();
        try {
            Mac.getInstance(PASSWORD_MAC);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
