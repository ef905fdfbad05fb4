package dev.baton.recipes.internal.node;

import dev.baton.client.internal.SafeLogger;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A file that caches the last known state of a view, as a list of byte arrays with a checksum. It is replaced
 * atomically by writing a new file and renaming it, and a corrupt file is ignored. Writes happen in the background, and
 * only the latest state is written.
 */
public final class LastKnownFile {
    private static final SafeLogger LOG = SafeLogger.of(LastKnownFile.class);
    private static final int MAGIC = 0x42544c4b;
    private static final int COUNT_MAX = 1_000_000;

    private final Path file;
    private final AtomicReference<@Nullable List<byte[]>> unsaved = new AtomicReference<>();
    private final Executor worker;

    public LastKnownFile(Path file, Executor worker) {
        this.worker = worker;
        this.file = file;
    }

    /** Returns the saved state, or null if there is none or the file is corrupt. */
    public @Nullable List<byte[]> load() {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            LOG.warn("cannot read the last known state file={}", file, e);
            return null;
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return read(in, bytes);
        } catch (IOException e) {
            LOG.warn("ignoring a corrupt file with the last known state file={} reason={}", file, e.toString());
            return null;
        }
    }

    private static List<byte[]> read(DataInputStream in, byte[] bytes) throws IOException {
        CRC32 checksum = new CRC32();
        checksum.update(bytes, 0, Math.max(0, bytes.length - Long.BYTES));
        int magic = in.readInt();
        int count = in.readInt();
        if (magic != MAGIC || count < 0 || count > COUNT_MAX) {
            throw new IOException("unknown file format");
        }
        List<byte[]> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int length = in.readInt();
            if (length < 0 || length > bytes.length) {
                throw new IOException("invalid length");
            }
            items.add(in.readNBytes(length));
        }
        if (in.readLong() != checksum.getValue()) {
            throw new IOException("checksum mismatch");
        }
        return items;
    }

    /** Saves a state asynchronously. */
    public void save(List<byte[]> items) {
        if (unsaved.getAndSet(List.copyOf(items)) == null) {
            worker.execute(this::saveNow);
        }
    }

    private void saveNow() {
        List<byte[]> items = unsaved.getAndSet(null);
        if (items == null) {
            return;
        }
        try {
            Path parent = file.toAbsolutePath().getParent();
            if (parent != null) {
                Files.createDirectories(parent);
            }
            Path fresh = file.resolveSibling(file.getFileName() + ".new");
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                // Other local users must not read what an ACL protects.
                Files.deleteIfExists(fresh);
                Files.createFile(
                        fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            try (FileChannel out = FileChannel.open(
                    fresh, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
                ByteBuffer bytes = ByteBuffer.wrap(encode(items));
                while (bytes.hasRemaining()) {
                    out.write(bytes);
                }
                // Without the fsync, a host crash could keep the rename but lose the new content, leaving neither the
                // new state nor the old one.
                out.force(true);
            }
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            LOG.warn("cannot save the last known state file={}", file, e);
        }
    }

    private static byte[] encode(List<byte[]> items) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(MAGIC);
        out.writeInt(items.size());
        for (byte[] item : items) {
            out.writeInt(item.length);
            out.write(item);
        }
        out.flush();
        CRC32 checksum = new CRC32();
        checksum.update(bytes.toByteArray());
        out.writeLong(checksum.getValue());
        out.flush();
        return bytes.toByteArray();
    }
}
