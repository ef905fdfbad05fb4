package dev.baton.server.net.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files of the web console, from the jar. Each file is loaded on first request. Thread-safe. */
public final class ConsoleFiles {
    /** The path of the start page. */
    public static final String START = "/";

    /** The Content Security Policy: console pages load only from the same origin and must not be framed. */
    public static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " connect-src 'self'; img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final String FOLDER = "/console/";
    private static final Pattern NAME = Pattern.compile("([a-z0-9]+/)?[a-z0-9-]+[.](html|css|js|svg)");
    private static final String COMMAND_PATH_MARK = "COMMAND_PATH";
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private final Map<String, File> files = new ConcurrentHashMap<>();
    private final String commandPath;

    /** @param commandPath where the console sends its commands, for example {@code /commands} */
    public ConsoleFiles(String commandPath) {
        this.commandPath = commandPath;
    }

    /**
     * A file of the web console.
     *
     * @param type the file's media type
     */
    public record File(String type, byte[] content) {}

    /** Returns whether a path belongs to the console, even if no such file exists. */
    public static boolean owns(String path) {
        return path.equals(START) || path.startsWith(FOLDER);
    }

    /** Returns the console file at a URL path, or null if there is none. */
    public @Nullable File find(String path) {
        String name = path.equals(START) || path.equals(FOLDER) ? "index.html" : path.substring(FOLDER.length());
        return NAME.matcher(name).matches() ? files.computeIfAbsent(name, this::read) : null;
    }

    private @Nullable File read(String name) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream("/dev/baton/server/console/" + name)) {
            if (in == null) {
                return null;
            }
            byte[] content = in.readAllBytes();
            if (name.endsWith(".html")) {
                String page = new String(content, StandardCharsets.UTF_8);
                content = page.replace(COMMAND_PATH_MARK, commandPath).getBytes(StandardCharsets.UTF_8);
            }
            String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
            return type == null ? null : new File(type, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
