package dev.baton.server.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Adler32;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Checks a snapshot without loading it, since a member's machine may have no memory for a second tree. */
final class SnapshotChecksum {
    /** A snapshot ends with the checksum of all earlier bytes and the string "/". */
    private static final int SEAL_BYTES = Long.BYTES + Integer.BYTES + 1;

    private static final int BUFFER_BYTES = 1 << 16;

    private SnapshotChecksum() {}

    /** Returns whether a snapshot differs from its checksum. Files compressed with Snappy are not checked. */
    static boolean isWrong(Path file) throws IOException {
        if (file.toString().endsWith(".snappy")) {
            return false;
        }
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = file.toString().endsWith(".gz") ? new GZIPInputStream(raw, BUFFER_BYTES) : raw) {
            Adler32 adler = new Adler32();
            // The last bytes read stay at the front of the buffer, because they may be the seal.
            byte[] buffer = new byte[SEAL_BYTES + BUFFER_BYTES];
            if (in.readNBytes(buffer, 0, SEAL_BYTES) < SEAL_BYTES) {
                return true;
            }
            int length;
            while ((length = in.read(buffer, SEAL_BYTES, BUFFER_BYTES)) > 0) {
                adler.update(buffer, 0, length);
                System.arraycopy(buffer, length, buffer, 0, SEAL_BYTES);
            }
            return ByteBuffer.wrap(buffer).getLong() != adler.getValue();
        } catch (ZipException | EOFException e) {
            return true;
        }
    }
}
