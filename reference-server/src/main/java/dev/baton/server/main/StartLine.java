package dev.baton.server.main;

import dev.baton.server.net.Transport;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Builds the first line of the log, which identifies the running program and the files that it uses. */
final class StartLine {
    private static final int MEBIBYTE = 1 << 20;

    private StartLine() {}

    /**
     * Returns the startup log line.
     *
     * @param config the configuration file, or null if the server has none
     */
    static String of(ServerOptions options, @Nullable Path config) {
        String version = StartLine.class.getPackage().getImplementationVersion();
        return "starting version=" + (version == null ? "dev" : version)
                + " commit=" + commit()
                + " jdk=" + Runtime.version()
                + " heapMiB=" + Runtime.getRuntime().maxMemory() / MEBIBYTE
                + " pid=" + ProcessHandle.current().pid()
                + " member=" + (options.ensembleConfig().isPresent() ? options.serverId() : "standalone")
                + " dataDir=" + options.dataDir().toAbsolutePath()
                + (options.get(OptionTable.DATA_LOG_DIR).isEmpty() ? "" : " dataLogDir=" + options.dataLogDir())
                + " config=" + (config == null ? "none" : config.toAbsolutePath())
                + " transport=" + Transport.best();
    }

    /** Returns the Git commit that this jar was built from, or "unknown". */
    private static String commit() {
        try (InputStream file = StartLine.class.getResourceAsStream("/dev/baton/server/build.properties")) {
            Properties build = new Properties();
            if (file != null) {
                build.load(file);
            }
            return build.getProperty("commit", "unknown");
        } catch (IOException e) {
            return "unknown";
        }
    }
}
