package dev.baton.server.file;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code baton-ensemble}, in which a data directory stores the identity of its ensemble. Apache ZooKeeper does
 * not read it.
 *
 * <pre>
 * id=5f1c9a3377d0e2b4
 * epoch=confirmed      or the epoch of the leader that chose the identity
 * standaloneSince=2a        only if a standalone server has used this directory
 * name=restore-test    only if an operator has named the ensemble
 * copiedUpTo=2a        only if the data came from another ensemble
 * #reported.1=2:2a     the latest epoch and zxid that voter 1 has had
 * server.1=...         the last active list of members
 * proposed:
 * server.1=...         a later list that may be active
 * </pre>
 *
 * <p>A later version may add lines. If one starts with {@code #}, it is optional: this version ignores it, and writes it
 * back. Any other unknown line may change the meaning of the file, which is therefore refused.
 *
 * <p>The file is replaced as a whole, and the new one is durable before {@link #save} returns.
 */
final class EnsembleFile {
    private static final String NAME = "baton-ensemble";
    private static final String ID = "id=";
    private static final String EPOCH = "epoch=";
    private static final String CONFIRMED = "confirmed";
    private static final String ALONE_SINCE = "standaloneSince=";
    private static final String NAMED = "name=";
    private static final String COPIED_UP_TO = "copiedUpTo=";
    private static final String REPORTED = "#reported.";
    private static final String PROPOSED = "proposed:";
    private static final int HEX = 16;

    private final DataDir dir;

    /** The optional lines that {@link #load} did not know. Recovery sets them before other threads save the file. */
    private String optionalLines = "";

    EnsembleFile(DataDir dir) {
        this.dir = dir;
    }

    /** Returns the stored ensemble record, or null if the file does not exist. */
    @Nullable
    EnsembleRecord load() throws IOException {
        Path file = dir.snapshots().resolve(NAME);
        if (!dir.files().exists(file)) {
            return null;
        }
        try {
            return parse(file);
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            throw new StorageException(
                    "File " + file + " cannot be parsed (" + e.getMessage()
                            + "). If a newer version of Baton wrote it, use that version. Otherwise it is damaged: restore"
                            + " it, or move this member's data directory away so that it resynchronizes from the others.",
                    e);
        }
    }

    private EnsembleRecord parse(Path file) throws IOException {
        long id = 0;
        long epoch = 0;
        long standaloneSince = EnsembleRecord.NOT_ALONE;
        String name = "";
        long copiedUpTo = 0;
        SortedMap<Long, HistoryEnd> reported = new TreeMap<>();
        List<String> members = new ArrayList<>();
        List<String> proposed = new ArrayList<>();
        List<String> list = members;
        StringBuilder optional = new StringBuilder();
        for (String line : dir.readText(file).lines().toList()) {
            if (line.startsWith(ID)) {
                id = Long.parseUnsignedLong(line.substring(ID.length()), HEX);
            } else if (line.startsWith(EPOCH)) {
                String value = line.substring(EPOCH.length());
                epoch = value.equals(CONFIRMED) ? EnsembleId.CONFIRMED : Long.parseLong(value);
            } else if (line.startsWith(ALONE_SINCE)) {
                standaloneSince = Long.parseUnsignedLong(line.substring(ALONE_SINCE.length()), HEX);
            } else if (line.startsWith(NAMED)) {
                name = line.substring(NAMED.length());
            } else if (line.startsWith(COPIED_UP_TO)) {
                copiedUpTo = Long.parseUnsignedLong(line.substring(COPIED_UP_TO.length()), HEX);
            } else if (line.startsWith(REPORTED)) {
                String[] parts = line.substring(REPORTED.length()).split("[=:]", -1);
                reported.put(
                        Long.parseLong(parts[0]),
                        new HistoryEnd(Long.parseLong(parts[1]), Long.parseUnsignedLong(parts[2], HEX)));
            } else if (line.equals(PROPOSED)) {
                list = proposed;
            } else if (line.startsWith("#")) {
                optional.append(line).append('\n');
            } else if (hasUnknownKey(line)) {
                throw new StorageException("File " + file + " has the line '" + line + "', which this version does not"
                        + " know. Keep the files, and use the version of Baton that wrote it, or a later one. If no newer"
                        + " version has used this directory, the file is damaged: restore it.");
            } else if (!line.isBlank()) {
                list.add(line);
            }
        }
        optionalLines = optional.toString();
        return new EnsembleRecord(
                new EnsembleId(id, epoch),
                standaloneSince,
                parseConfig(members),
                parseConfig(proposed),
                name,
                copiedUpTo,
                reported);
    }

    /** Returns whether a line is a well-formed entry or heading, but not part of a member list. */
    private static boolean hasUnknownKey(String line) {
        return line.matches("[\\w.-]+[=:].*")
                && !EnsembleConfig.Builder.isMemberKey(line)
                && !line.startsWith("version=");
    }

    private static @Nullable EnsembleConfig parseConfig(List<String> lines) {
        return lines.isEmpty() ? null : EnsembleConfig.parse(String.join("\n", lines));
    }

    /** Replaces the file with the given ensemble record. */
    void save(EnsembleRecord ensemble) throws IOException {
        EnsembleId id = ensemble.id();
        EnsembleConfig active = ensemble.active();
        EnsembleConfig pending = ensemble.pending();
        String text = ID + Long.toHexString(id.value()) + "\n" + EPOCH
                + (id.isConfirmed() ? CONFIRMED : Long.toString(id.epoch())) + "\n"
                + (ensemble.hasStandaloneData()
                        ? ALONE_SINCE + Long.toHexString(ensemble.standaloneSince()) + "\n"
                        : "")
                + (ensemble.name().isEmpty() ? "" : NAMED + ensemble.name() + "\n")
                + (ensemble.copiedUpTo() == 0 ? "" : COPIED_UP_TO + Long.toHexString(ensemble.copiedUpTo()) + "\n")
                + ensemble.reported().entrySet().stream()
                        .map(entry -> REPORTED + entry.getKey() + "="
                                + entry.getValue().epoch() + ":"
                                + Long.toHexString(entry.getValue().zxid()) + "\n")
                        .collect(Collectors.joining())
                + optionalLines
                + (active == null ? "" : active.text()) + "\n"
                + (pending == null ? "" : PROPOSED + "\n" + pending.text() + "\n");
        dir.replaceText(dir.snapshots().resolve(NAME), text);
    }
}
