package dev.baton.server.file;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes the files in which ZooKeeper stores a changed configuration, next to the main configuration file
 * {@code zoo.cfg}:
 *
 * <table>
 * <caption>Files</caption>
 * <tr><td>{@code zoo.cfg.dynamic.<version>}</td>
 * <td>The active configuration: sorted entries without the version.</td></tr>
 * <tr><td>{@code zoo.cfg.dynamic.next}</td><td>A proposed configuration: sorted entries with the version.</td></tr>
 * <tr><td>{@code zoo.cfg}</td><td>The entry {@code dynamicConfigFile} replaces the entries for members.</td></tr>
 * <tr><td>{@code zoo.cfg.bak}</td><td>The previous content of {@code zoo.cfg}.</td></tr>
 * </table>
 *
 * <p>Each file is replaced as a whole and is durable before the next one changes. The proposed configuration is written
 * only for Apache ZooKeeper. Baton takes it from the log, because the file can be ahead of the log after a crash. The
 * loss of these files is therefore harmless. Without a main file, the other files are in the data directory.
 *
 * @protocol quorum-wire.md#9-config-text
 */
public final class ConfigFiles {
    private static final String DYNAMIC = ".dynamic.";
    private static final String NEXT = "next";
    private static final String DEFAULT_NAME = "zoo.cfg";
    private static final Pattern COMMENT = Pattern.compile("#.*");
    private static final int HEX = 16;

    private final @Nullable Path mainFile;
    private final Path base;

    /**
     * @param mainFile the main configuration file, or null if there is none
     * @param dataDir the directory for the dynamic files if there is no main file
     */
    public ConfigFiles(@Nullable Path mainFile, Path dataDir) {
        this.mainFile = mainFile;
        this.base = mainFile == null ? dataDir.resolve(DEFAULT_NAME) : mainFile.toAbsolutePath();
    }

    /** Returns the version suffix of a dynamic configuration file's name, or 0 if it has none. */
    public static long versionOf(Path file) {
        String name = String.valueOf(file.getFileName());
        try {
            return Long.parseUnsignedLong(name.substring(name.lastIndexOf('.') + 1), HEX);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Returns the latest active configuration, or null if no file contains one. */
    public @Nullable EnsembleConfig newest() throws IOException {
        Path newest = null;
        for (Path file : dynamicFiles()) {
            if (newest == null || Long.compareUnsigned(versionOf(file), versionOf(newest)) > 0) {
                newest = file;
            }
        }
        return newest == null ? null : read(newest).withVersion(versionOf(newest));
    }

    private List<Path> dynamicFiles() throws IOException {
        List<Path> found = new ArrayList<>();
        Path dir = directory();
        if (Files.isDirectory(dir)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(dir, base.getFileName() + DYNAMIC + "*")) {
                for (Path file : files) {
                    if (versionOf(file) != 0) {
                        found.add(file);
                    }
                }
            }
        }
        return found;
    }

    /** Returns the proposed configuration, or null if no file contains one. */
    @Nullable
    EnsembleConfig next() throws IOException {
        Path file = path(NEXT);
        return Files.isRegularFile(file) ? read(file) : null;
    }

    private static EnsembleConfig read(Path file) throws IOException {
        return EnsembleConfig.parse(ConfigText.read(file, COMMENT));
    }

    /** Writes a proposed configuration. */
    public void propose(EnsembleConfig next) throws IOException {
        replace(path(NEXT), sorted(next, true));
    }

    /** Deletes the proposed configuration after its proposal has been dropped from the history. */
    public void withdraw() throws IOException {
        if (Files.deleteIfExists(path(NEXT))) {
            FileOpener.REAL.sync(directory());
        }
    }

    /**
     * Writes the active configuration.
     *
     * @param own this server's entry. The main file loses the options for the client addresses that it contains
     */
    public void activate(EnsembleConfig active, EnsembleMember own) throws IOException {
        Path dynamic = path(Long.toHexString(active.version()));
        replace(dynamic, sorted(active, false));
        pointTo(dynamic, own);
        EnsembleConfig proposed = next();
        if (proposed != null && proposed.version() <= active.version()) {
            withdraw();
        }
    }

    private Path path(String suffix) {
        return directory().resolve(base.getFileName() + DYNAMIC + suffix);
    }

    private Path directory() {
        Path parent = base.getParent();
        return parent == null ? Path.of(".") : parent;
    }

    private static String sorted(EnsembleConfig config, boolean withVersion) {
        TreeSet<String> lines = new TreeSet<>(config.lines());
        if (withVersion) {
            lines.add("version=" + Long.toHexString(config.version()));
        }
        return String.join("\n", lines) + "\n";
    }

    /** Replaces the member entries in the main file with a reference to the dynamic file, keeping everything else. */
    private void pointTo(Path dynamic, EnsembleMember own) throws IOException {
        Path main = mainFile;
        if (main == null || !Files.isRegularFile(main)) {
            return;
        }
        byte[] content = Files.readAllBytes(main);
        // The main file can contain passwords, so neither its new version nor its copy may have wider permissions.
        FileAttribute<?>[] permissions = permissionsOf(main);
        replace(main.resolveSibling(main.getFileName() + ".bak"), content, permissions);
        String pointer = "dynamicConfigFile=" + ConfigText.valueOf(dynamic);
        replace(main, ConfigText.edit(content, option -> isOfMembers(option, own), pointer), permissions);
    }

    private static FileAttribute<?>[] permissionsOf(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(file))}
                : new FileAttribute<?>[0];
    }

    private static boolean isOfMembers(String line, EnsembleMember own) {
        String key = line.trim().split("[=:\\s]", 2)[0].toLowerCase(Locale.ROOT);
        if (key.startsWith("zookeeper.")) {
            key = key.substring("zookeeper.".length());
        }
        return key.startsWith("server.")
                || key.startsWith("group.")
                || key.startsWith("weight.")
                || key.equals("dynamicconfigfile")
                || key.equals("peertype")
                || own.client().isPresent() && key.matches("clientport(address)?")
                || own.secureClient().isPresent() && key.matches("secureclientport(address)?");
    }

    private void replace(Path file, String text) throws IOException {
        replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    private void replace(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path tmp = file.resolveSibling(file.getFileName() + ".tmp");
        // Delete any leftover file first, since the permissions apply only to a newly created one.
        Files.deleteIfExists(tmp);
        try (FileChannel channel =
                FileChannel.open(tmp, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
            LogFileAllocator.writeFully(channel, ByteBuffer.wrap(content));
            channel.force(true);
        }
        Files.move(tmp, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        FileOpener.REAL.sync(directory());
    }
}
