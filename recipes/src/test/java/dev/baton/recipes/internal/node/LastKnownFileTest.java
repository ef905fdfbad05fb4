package dev.baton.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.internal.recipe.RecipeContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastKnownFileTest {
    @TempDir
    Path directory;

    @Test
    void keepsTheNewestStateInAPrivateFile() throws IOException {
        Path file = directory.resolve("deep/er/state");
        LastKnownFile known =
                new LastKnownFile(file, RecipeContext.withoutClient().newWorker());
        assertThat(known.load()).isNull();
        for (int i = 0; i <= 100; i++) {
            known.save(List.of(new byte[] {(byte) i}, new byte[0]));
        }
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            List<byte[]> loaded = known.load();
            return loaded != null && loaded.get(0)[0] == 100;
        });
        assertThat(known.load()).containsExactly(new byte[] {100}, new byte[0]);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    /**
     * The data must be synced before the rename, because a host crash can preserve the rename but lose unsynced data.
     */
    @Test
    void theDataReachTheDiskBeforeTheRenaming() throws IOException {
        Path file = directory.resolve("state");
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            LastKnownFile known =
                    new LastKnownFile(file, RecipeContext.withoutClient().newWorker());
            known.save(List.of(new byte[] {1}));
            await().atMost(Duration.ofSeconds(30)).until(() -> known.load() != null);
            recording.stop();
            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .extracting(event -> event.getString("path"))
                .contains(file + ".new");
    }

    /**
     * A damaged file must be ignored. The test corrupts every third byte in turn, and also truncates the file at that
     * position.
     */
    @Test
    void aDamagedFileCountsAsMissing() throws IOException {
        Path file = directory.resolve("state");
        LastKnownFile known =
                new LastKnownFile(file, RecipeContext.withoutClient().newWorker());
        known.save(List.of(new byte[] {1, 2, 3}, new byte[] {4}));
        await().atMost(Duration.ofSeconds(30)).until(() -> known.load() != null);
        byte[] good = Files.readAllBytes(file);
        for (int i = 0; i < good.length; i += 3) {
            byte[] bad = good.clone();
            bad[i] ^= 0x41;
            Files.write(file, bad);
            assertThat(known.load()).isNull();
            Files.write(file, Arrays.copyOf(good, i));
            assertThat(known.load()).isNull();
        }
    }
}
