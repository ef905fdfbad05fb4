package dev.baton.wire.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The name of this machine, as the operating system knows it. {@code InetAddress.getLocalHost()} also resolves that
 * name, which takes five seconds on many Macs and fails in some containers.
 */
public final class LocalHost {
    private static final String UNKNOWN = "unknown-host";
    private static final String NAME =
            read(Path.of("/proc/sys/kernel/hostname"), System.getenv("COMPUTERNAME"), "/bin/hostname");

    private LocalHost() {}

    /** Returns the host name, or {@code unknown-host}. It is read once, without using the network. */
    public static String hostName() {
        return NAME;
    }

    /** Returns the name from the first of these sources that exists. */
    static String read(Path linuxFile, @Nullable String windowsVariable, String unixCommand) {
        try {
            if (Files.isReadable(linuxFile)) {
                return orUnknown(Files.readString(linuxFile));
            }
            if (windowsVariable != null) {
                return orUnknown(windowsVariable);
            }
            try (InputStream output = new ProcessBuilder(unixCommand).start().getInputStream()) {
                return orUnknown(new String(output.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    private static String orUnknown(String name) {
        return name.isBlank() ? UNKNOWN : name.strip();
    }
}
