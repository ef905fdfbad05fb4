package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final Recorder recorder = new Recorder();
    private long freeBytes = 500;
    private long nowNanos;

    private final DiskSpace space = new DiskSpace(
            Path.of("/log"),
            new FileOpener() {
                @Override
                public FileChannel open(Path path, OpenOption... options) {
                    throw new UnsupportedOperationException();
                }

                @Override
                public long totalBytes(Path dir) {
                    return 1_000;
                }

                @Override
                public long freeBytes(Path dir) {
                    return freeBytes;
                }
            },
            recorder,
            () -> nowNanos);

    private void measure(long free, int minutes) {
        freeBytes = free;
        nowNanos += minutes * MINUTE_NANOS;
        space.check();
    }

    @Test
    void reportsLittleSpaceWithAForecastAndNotEachTime() {
        measure(290, 0);
        measure(190, 10);
        assertThat(recorder.space).isEmpty();
        measure(90, 10);
        measure(89, 1);
        // 200 bytes were used in 20 minutes, so 90 bytes last for 9 minutes.
        assertThat(recorder.space).containsExactly("/log 9% low=true 540s");
        measure(40, 1);
        assertThat(recorder.space).hasSize(2).last().asString().startsWith("/log 4% low=true");
    }

    @Test
    void reportsAFullDiskOnce() {
        measure(5, 0);
        measure(4, 1);
        measure(0, 1);
        assertThat(recorder.space).containsExactly("/log 0% low=true -1s");
    }

    @Test
    void reportsTheEndOfTheShortage() {
        measure(50, 0);
        measure(110, 1);
        measure(130, 1);
        measure(140, 1);
        assertThat(recorder.space).containsExactly("/log 5% low=true -1s", "/log 13% low=false -1s");
    }
}
