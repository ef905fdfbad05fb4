package dev.baton.server.admin;

import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.backup.Backup;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Builds the response to the {@code backups} command. */
final class BackupList {
    private BackupList() {}

    static CommandAnswer answer(StoredData.Backups backups) {
        Path directory = backups.directory();
        return CommandAnswer.of(new JsonObject()
                .with("directory", directory == null ? null : directory.toAbsolutePath())
                .with("problems", backups.problems())
                .with("backups", backups.all().stream().map(BackupList::json).toList()));
    }

    private static JsonObject json(Backup backup) {
        @Nullable Instant verified = backup.verified();
        return new JsonObject()
                .with("file", backup.file().getFileName())
                .with("time", backup.manifest().time().toEpochMilli())
                .with("snapshot_zxid", TextFormat.hex(backup.manifest().snapshotZxid()))
                .with("last_zxid", TextFormat.hex(backup.manifest().lastZxid()))
                .with("bytes", backup.bytes())
                .with("verified", verified == null ? null : verified.toEpochMilli());
    }
}
