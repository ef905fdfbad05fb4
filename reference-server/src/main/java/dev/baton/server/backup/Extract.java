package dev.baton.server.backup;

import dev.baton.server.storage.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;

/** The files of a backup, extracted to a temporary directory and verified against their checksums. */
record Extract(Path dir, Manifest manifest) implements AutoCloseable {
    /** @throws StorageException if the file is not a backup, has a newer format, or a checksum is wrong */
    static Extract of(Path backup, FileProgress files) throws IOException {
        Path dir = Files.createTempDirectory("baton-backup");
        try {
            Files.createDirectory(dir.resolve("version-2"));
            SortedMap<String, String> checksums = new TreeMap<>();
            String foreign = null;
            files.begin("Unpacking", List.of(backup));
            try (ZipInputStream zip = new ZipInputStream(Channels.newInputStream(files.read(backup)))) {
                for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                    Path target = dir.resolve(entry.getName()).normalize();
                    if (target.startsWith(dir)
                            && Files.isDirectory(target.resolveSibling(""))
                            && !Files.isDirectory(target)) {
                        checksums.put(entry.getName(), extract(zip, target));
                    } else {
                        foreign = entry.getName();
                    }
                }
            }
            Path manifest = dir.resolve(Manifest.NAME);
            if (!Files.exists(manifest)) {
                throw new StorageException(backup + " is not a complete backup: it has no manifest.");
            }
            Manifest read = Manifest.parse(backup, Files.readString(manifest, StandardCharsets.UTF_8));
            // Check this after the manifest, which is the last entry, because a newer format may have other files.
            if (foreign != null) {
                throw new StorageException(backup + " contains a file that is not part of a backup: " + foreign);
            }
            for (Map.Entry<String, String> file : read.checksums().entrySet()) {
                if (!file.getValue().equals(checksums.get(file.getKey()))) {
                    throw new StorageException(
                            "File " + file.getKey() + " in " + backup + " is missing or has a wrong checksum.");
                }
            }
            return new Extract(dir, read);
        } catch (ZipException | EOFException | IllegalArgumentException e) {
            delete(dir);
            throw new StorageException(backup + " is damaged: " + e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            delete(dir);
            throw e;
        }
    }

    private static String extract(InputStream in, Path target) throws IOException {
        ChecksumOutput out = new ChecksumOutput(Files.newOutputStream(target));
        try (out) {
            in.transferTo(out);
        }
        return out.sha256();
    }

    private static void delete(Path dir) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() throws IOException {
        delete(dir);
    }
}
