package dev.baton.testing.containers;

import dev.baton.testing.SessionExpiry;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Properties;
import java.util.regex.Pattern;

/** Expires the sessions of a server in a container, for which it needs the secret behind their passwords. */
final class ContainerSessions {
    private static final String CONF = "${ZOO_CONF_DIR:-/conf}";

    /** The server's JVM options. A later one overrides an earlier one. */
    private static final String JVM_OPTIONS = "$JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $(grep -s ^-D \"" + CONF
            + "/jvm.options\") $SERVER_JVMFLAGS $JVMFLAGS $_JAVA_OPTIONS";

    private static final Pattern PROPERTY = Pattern.compile("-D(?:baton|zookeeper)\\.(\\w+)=(\\S*)");

    /** Runs a program in the container, and returns its standard output. */
    interface Programs {
        String run(String... words) throws IOException, InterruptedException;
    }

    private final Programs programs;

    ContainerSessions(Programs programs) {
        this.programs = programs;
    }

    /** Returns whether the session existed. */
    boolean expire(String connectString, long sessionId) {
        try {
            byte[] secret = secret();
            // A server ignores the secret if it is Apache ZooKeeper, or a member with a standalone server's files.
            return (secret.length > 0
                            && SessionExpiry.expire(
                                    connectString, sessionId, SessionExpiry.password(sessionId, secret)))
                    || SessionExpiry.expire(connectString, sessionId, SessionExpiry.password(sessionId));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the session secret of " + connectString, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the session secret of " + connectString, e);
        }
    }

    /** Looks for the secret where the server does. Returns no bytes if there is none. */
    private byte[] secret() throws IOException, InterruptedException {
        String config = text(expand(CONF + "/zoo.cfg"));
        Properties options = new Properties();
        options.load(new StringReader(config.replaceAll("(?m)^zookeeper\\.", "")));
        PROPERTY.matcher(expand(JVM_OPTIONS)).results().forEach(flag -> options.put(flag.group(1), flag.group(2)));
        String file = options.getProperty("sessionSecretPath", "").trim();
        String secret = file.isEmpty()
                ? options.getProperty("sessionSecret", "").trim()
                : text(file).replaceFirst("[\\r\\n]+$", "");
        return secret.isEmpty()
                ? bytes(options.getProperty("dataDir", "").trim() + "/baton-session.secret")
                : secret.getBytes(StandardCharsets.UTF_8);
    }

    private String expand(String variables) throws IOException, InterruptedException {
        return programs.run("sh", "-c", "printf %s \"" + variables + "\"");
    }

    private String text(String file) throws IOException, InterruptedException {
        byte[] bytes = bytes(file);
        // As for the server, a byte order mark selects the encoding. That of UTF-16 begins with FE or FF.
        boolean isUtf16 = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xFE;
        return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .replaceFirst("^\uFEFF", "");
    }

    /** Returns no bytes for a missing file. Docker's own way to copy a file does not see into a tmpfs. */
    private byte[] bytes(String file) throws IOException, InterruptedException {
        return HexFormat.of()
                .parseHex(programs.run("od", "-An", "-v", "-tx1", file).replaceAll("\\s", ""));
    }
}
