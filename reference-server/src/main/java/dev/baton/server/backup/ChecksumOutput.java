package dev.baton.server.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;

/** An output stream that computes the SHA-256 checksum of the bytes written through it. */
final class ChecksumOutput extends DigestOutputStream {
    private final AtomicLong count = new AtomicLong();

    ChecksumOutput(OutputStream out) {
        super(out, newDigest());
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JDK", e);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        super.write(bytes, offset, length);
        count.addAndGet(length);
    }

    /** Returns the number of bytes written through the array methods. Thread-safe. */
    long count() {
        return count.get();
    }

    /** Returns the checksum in hexadecimal. Call this only once, after the last write. */
    String sha256() {
        return HexFormat.of().formatHex(getMessageDigest().digest());
    }
}
