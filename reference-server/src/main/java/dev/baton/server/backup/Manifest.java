package dev.baton.server.backup;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes a backup. It is stored in the archive as the file {@code manifest}, with {@code key=value} lines.
 *
 * @param time when the backup started, by the clock of the machine that took it
 * @param snapshotZxid the snapshot's zxid
 * @param lastZxid the zxid of the last transaction in the log
 * @param ensemble the ensemble identity, or {@code none} for Apache ZooKeeper and standalone servers
 * @param members the ensemble members as {@code server.N} lines, or empty if the directory does not list them
 * @param checksums the SHA-256 checksum of each file, in hexadecimal
 */
public record Manifest(
        Instant time,
        long snapshotZxid,
        long lastZxid,
        String ensemble,
        String members,
        SortedMap<String, String> checksums) {
    static final String NAME = "manifest";

    /** The format of backups. Raise it only for a change that earlier versions must not ignore. */
    private static final int CURRENT_FORMAT = 1;

    private static final String FORMAT = "format";
    private static final String TIME = "time";
    private static final String SNAPSHOT_ZXID = "snapshotZxid";
    private static final String LAST_ZXID = "lastZxid";
    private static final String ENSEMBLE = "ensemble";
    private static final String SERVER = "server.";
    private static final String CHECKSUM = "sha256.";
    private static final int HEX = 16;

    String text() {
        StringBuilder text = new StringBuilder();
        line(text, FORMAT, Integer.toString(CURRENT_FORMAT));
        line(text, TIME, time.toString());
        line(text, SNAPSHOT_ZXID, Long.toHexString(snapshotZxid));
        line(text, LAST_ZXID, Long.toHexString(lastZxid));
        line(text, ENSEMBLE, ensemble);
        members.lines()
                .filter(member -> member.startsWith(SERVER))
                .forEach(member -> text.append(member).append('\n'));
        checksums.forEach((file, sum) -> line(text, CHECKSUM + file, sum));
        return text.toString();
    }

    private static void line(StringBuilder text, String key, String value) {
        text.append(key).append('=').append(value).append('\n');
    }

    /** @throws StorageException if the text is not a manifest, or the backup has a newer format */
    static Manifest parse(Path backup, String text) {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(text));
            long format = Long.parseLong(lines.getProperty(FORMAT, "1"));
            if (format > CURRENT_FORMAT) {
                throw StorageException.newerFormat("Backup " + backup, format, CURRENT_FORMAT);
            } else if (format < 1) {
                throw new IllegalArgumentException("there is no format " + format);
            }
            StringBuilder members = new StringBuilder();
            SortedMap<String, String> checksums = new TreeMap<>();
            for (Map.Entry<Object, Object> line : new TreeMap<>(lines).entrySet()) {
                String key = line.getKey().toString();
                if (key.startsWith(SERVER)) {
                    line(members, key, line.getValue().toString());
                } else if (key.startsWith(CHECKSUM)) {
                    checksums.put(
                            key.substring(CHECKSUM.length()), line.getValue().toString());
                }
            }
            return new Manifest(
                    Instant.parse(lines.getProperty(TIME, "")),
                    Long.parseUnsignedLong(lines.getProperty(SNAPSHOT_ZXID, ""), HEX),
                    Long.parseUnsignedLong(lines.getProperty(LAST_ZXID, ""), HEX),
                    lines.getProperty(ENSEMBLE, ""),
                    members.toString(),
                    checksums);
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            throw new StorageException(
                    "Cannot parse the manifest of " + backup + " (" + e.getMessage() + "). Use another backup.", e);
        }
    }
}
