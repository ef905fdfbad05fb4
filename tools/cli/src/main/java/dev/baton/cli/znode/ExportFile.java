package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.server.admin.contract.Json;
import dev.baton.server.backup.ZnodeState;
import dev.baton.server.file.ConfigText;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.SequenceCounter;
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.wire.path.ZnodePath;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The format of an export. Each line is a JSON object with one znode, parents first. The last line says that the export
 * is complete, so an import detects a truncated file. The first line also has the format number, since earlier
 * versions ignore an unknown field but would reject a header line.
 */
public final class ExportFile {
    private static final String COMPLETE = "complete";
    private static final String FORMAT = "format";
    private static final String SAMPLE = "sample";

    /**
     * The end marker of an export that is not all ASCII has this letter in the field {@value #SAMPLE}. Windows PowerShell
     * decodes redirected output with a legacy code page, and then saves the wrong letters as valid UTF-16.
     */
    private static final String SAMPLE_LETTER = "\u00e9";

    /** The format of exports. Raise it only for a change that earlier versions must not ignore. */
    private static final int CURRENT_FORMAT = 1;

    private ExportFile() {}

    /** Prints an export. It omits ephemeral znodes, which belong to sessions, and the server's reserved znodes. */
    public static final class Writer {
        private final BatonCommand baton;
        private final Printer printer;
        private final boolean withAcl;
        private final boolean hasChroot;
        private long exported;
        private long ephemerals;
        private boolean isFirstLine = true;
        private boolean isAscii = true;

        /**
         * Creates a writer.
         *
         * @param hasChroot whether the paths lie below a chroot, where {@code /zookeeper} is an ordinary znode
         */
        public Writer(BatonCommand baton, boolean withAcl, boolean hasChroot) {
            this.baton = baton;
            this.printer = baton.output().printer(OutputFormat.NDJSON);
            this.withAcl = withAcl;
            this.hasChroot = hasChroot;
        }

        /** Prints a znode. Its parent must have been printed first. */
        public void add(ZnodeState node) throws IOException {
            if (ZnodeLifetime.of(node.owner()) == ZnodeLifetime.EPHEMERAL) {
                ephemerals++;
            } else if (hasChroot || !ZnodePath.isWithin(node.path(), "/zookeeper")) {
                exported++;
                print(objectOf(node));
            }
        }

        private Map<String, @Nullable Object> objectOf(ZnodeState node) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            object.put("path", node.path());
            byte[] data = node.data();
            String text = data == null ? null : new String(data, StandardCharsets.UTF_8);
            if (text == null || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), data)) {
                object.put("data", text);
            } else {
                object.put("base64", Base64.getEncoder().encodeToString(data));
            }
            if (withAcl) {
                object.put("acl", ZnodeText.list(node.acl()));
            }
            if (ZnodeLifetime.of(node.owner()) == ZnodeLifetime.CONTAINER) {
                object.put("container", true);
            } else if (ZnodeLifetime.of(node.owner()) == ZnodeLifetime.TTL) {
                object.put("ttlMillis", ZnodeLifetime.ttlMillis(node.owner()));
            }
            if (SequenceCounter.of(node.stat()) > 0) {
                object.put("sequence", SequenceCounter.of(node.stat()));
            }
            return object;
        }

        /** Prints the end marker, which shows that the export is complete. */
        public void end() throws IOException {
            Map<String, @Nullable Object> marker = new LinkedHashMap<>(Map.of(COMPLETE, true));
            if (!isAscii) {
                marker.put(SAMPLE, SAMPLE_LETTER);
            }
            print(marker);
            baton.output()
                    .printNote("Exported " + exported + " znodes"
                            + (ephemerals == 0 ? "." : ", and skipped " + ephemerals + " ephemeral ones."));
        }

        private void print(Map<String, @Nullable Object> object) throws IOException {
            if (isFirstLine) {
                object.put(FORMAT, CURRENT_FORMAT);
                isFirstLine = false;
            }
            isAscii = isAscii
                    && object.values().stream()
                            .allMatch(value -> String.valueOf(value).chars().allMatch(c -> c < 0x80));
            printer.print("", object);
            printer.checkWritten();
        }
    }

    /** Reads an export, keeping only one line in memory at a time. */
    static final class Reader implements Closeable {
        private final BufferedReader lines;
        private final String name;
        private final @Nullable String target;
        private @Nullable String root;
        private long number;
        private boolean isEnded;

        /**
         * Opens an export file. The target is the path to import its first znode at, or null to keep the original path.
         *
         * @param name what messages call the export, since the file may be a temporary copy
         */
        Reader(Path file, String name, @Nullable String target) throws IOException {
            this.lines = ConfigText.reader(Files.newInputStream(file));
            this.name = name;
            this.target = target;
        }

        /** Returns the next znode with its new path, or null at the end. Its ACL is empty if the export has none. */
        @Nullable
        ZnodeState next() {
            if (isEnded) {
                return null;
            }
            number++;
            try {
                String line = lines.readLine();
                if (line == null) {
                    throw new IllegalArgumentException("the file is truncated: its end marker is missing");
                }
                ConfigText.requireDecoded(line, name, number);
                Map<String, @Nullable Object> object =
                        Json.readObject(new ByteArrayInputStream(line.getBytes(StandardCharsets.UTF_8)));
                checkFormat(member(object, FORMAT, Long.class));
                if (!object.containsKey(COMPLETE)) {
                    return znodeOf(object);
                }
                if (!SAMPLE_LETTER.equals(object.getOrDefault(SAMPLE, SAMPLE_LETTER))) {
                    throw new CharConversionException(
                            "The letters of " + name + " that are not ASCII were garbled when it"
                                    + " was saved, as Windows PowerShell's > does. Export again after running"
                                    + " [Console]::OutputEncoding = [Text.Encoding]::UTF8, or use cmd or PowerShell 7.4.");
                }
                if (lines.lines().anyMatch(rest -> !rest.isBlank())) {
                    throw new IllegalArgumentException("more lines follow the end marker");
                }
                isEnded = true;
                return null;
            } catch (CharConversionException e) {
                throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()));
            } catch (IOException | IllegalArgumentException | CommandException e) {
                throw new CommandException(
                        ExitCode.FAILED, "Line " + number + " of the export is invalid: " + e.getMessage());
            }
        }

        private void checkFormat(@Nullable Long format) {
            if (format != null && format > CURRENT_FORMAT) {
                throw StorageException.newerFormat(name, format, CURRENT_FORMAT);
            } else if (format != null && format < 1) {
                throw new IllegalArgumentException("there is no format " + format);
            }
        }

        private ZnodeState znodeOf(Map<String, @Nullable Object> object) {
            String path = member(object, "path", String.class);
            if (path == null || !ZnodePath.isValid(path)) {
                throw new IllegalArgumentException("it has no valid path");
            }
            String text = member(object, "data", String.class);
            String base64 = member(object, "base64", String.class);
            byte[] data = base64 != null
                    ? Base64.getDecoder().decode(base64)
                    : text == null ? null : text.getBytes(StandardCharsets.UTF_8);
            List<?> entries = member(object, "acl", List.class);
            List<Acl> acl = entries == null
                    ? List.of()
                    : ZnodeText.parseAcl(entries.stream().map(String::valueOf).toList());
            Long ttlMillis = member(object, "ttlMillis", Long.class);
            if (ttlMillis != null && (ttlMillis < 1 || ttlMillis > ZnodeLifetime.TTL_MILLIS_MAX)) {
                throw new IllegalArgumentException("the TTL " + ttlMillis + " is out of range");
            }
            long owner = Boolean.TRUE.equals(member(object, "container", Boolean.class))
                    ? ZnodeLifetime.CONTAINER_OWNER
                    : ttlMillis == null ? 0 : ZnodeLifetime.ttlOwner(ttlMillis);
            Long sequence = member(object, "sequence", Long.class);
            if (sequence != null && (sequence < 0 || sequence > Integer.MAX_VALUE)) {
                throw new IllegalArgumentException("the sequence counter " + sequence + " is out of range");
            }
            // Build a stat that conveys only the sequence counter. With no children left, cversion is twice the
            // counter, because it counts both creations and deletions.
            Stat stat = new Stat(0, 0, 0, 0, 0, sequence == null ? 0 : 2 * sequence.intValue(), 0, 0, 0, 0, 0);
            return new ZnodeState(newPathOf(path), data, acl, stat, owner);
        }

        private static <T> @Nullable T member(Map<String, @Nullable Object> object, String name, Class<T> type) {
            Object value = object.get(name);
            if (value != null && !type.isInstance(value)) {
                throw new IllegalArgumentException("'" + name + "' has a value of the wrong type");
            }
            return type.cast(value);
        }

        private String newPathOf(String path) {
            if (root == null) {
                root = path;
            }
            if (!ZnodePath.isWithin(path, root)) {
                throw new IllegalArgumentException(path + " is not below the first znode, " + root);
            }
            if (target == null || path.equals(root)) {
                return target == null ? path : target;
            }
            return ZnodePath.child(target, path.substring(root.equals(ZnodePath.ROOT) ? 1 : root.length() + 1));
        }

        @Override
        public void close() throws IOException {
            lines.close();
        }
    }
}
