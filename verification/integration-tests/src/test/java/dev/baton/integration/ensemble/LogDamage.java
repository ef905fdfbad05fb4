package dev.baton.integration.ensemble;

import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;
import java.util.zip.Adler32;

/** Corrupts the log of a stopped server. */
final class LogDamage {
    private static final String PREFIX = "log.";
    private static final int LOG_HEADER_BYTES = 16;
    private static final int RECORD_HEADER_BYTES = 12;
    private static final byte FLIPPED = 0x5A;

    private final Path file;
    private final byte[] content;
    private final int used;

    private LogDamage(Path file, byte[] content) {
        this.file = file;
        this.content = content;
        this.used = usedBytes(content);
    }

    static LogDamage in(ServerUnderTest server) {
        try (Stream<Path> files = Files.list(server.filesDir())) {
            Path newest = files.filter(file -> file.getFileName().toString().matches(PREFIX + "[0-9a-f]+"))
                    .max(Comparator.comparingLong(LogDamage::firstZxid))
                    .orElseThrow();
            return new LogDamage(newest, Files.readAllBytes(newest));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces a string in all log files with another of the same length, and fixes the checksums. */
    static void replaceText(ServerUnderTest server, String from, String to) throws IOException {
        try (Stream<Path> files = Files.list(server.filesDir())) {
            for (Path log : files.filter(file -> file.getFileName().toString().startsWith(PREFIX))
                    .toList()) {
                replaceInLog(log, from, to);
            }
        }
    }

    private static void replaceInLog(Path log, String from, String to) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(log));
        int record = LOG_HEADER_BYTES;
        while (record + RECORD_HEADER_BYTES < content.limit() && content.getInt(record + Long.BYTES) > 0) {
            int entry = record + RECORD_HEADER_BYTES;
            int length = content.getInt(record + Long.BYTES);
            byte[] changed = new String(content.array(), entry, length, StandardCharsets.ISO_8859_1)
                    .replace(from, to)
                    .getBytes(StandardCharsets.ISO_8859_1);
            Adler32 checksum = new Adler32();
            checksum.update(changed);
            content.putLong(record, checksum.getValue()).put(entry, changed);
            record = entry + length + 1;
        }
        Files.write(log, content.array());
    }

    /** Returns whether the file contains a text. The server may still be running. */
    boolean contains(String text) {
        return new String(content, 0, used, StandardCharsets.ISO_8859_1).contains(text);
    }

    private static long firstZxid(Path file) {
        return Long.parseUnsignedLong(file.getFileName().toString().substring(PREFIX.length()), 16);
    }

    /** Returns the number of bytes up to the last record. Only zeros follow. */
    private static int usedBytes(byte[] content) {
        int end = content.length;
        while (end > 0 && content[end - 1] == 0) {
            end--;
        }
        return end;
    }

    String fileName() {
        return file.getFileName().toString();
    }

    /** Returns the number of bytes in the file that contain records. */
    int usedBytes() {
        return used;
    }

    /** Changes a few bytes in the middle of the records. */
    void flipInTheMiddle() {
        int middle = used / 2;
        byte[] changed = new byte[8];
        for (int i = 0; i < changed.length; i++) {
            changed[i] = (byte) (content[middle + i] ^ FLIPPED);
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(changed), middle);
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Truncates the file in the middle of its last record. */
    void tear() {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(used - 7L);
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
