package dev.baton.benchmarks.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CpuStealTest {
    @Test
    void isAShareOfAllTimeOfAllProcessors() {
        CpuSteal before = CpuSteal.parse("cpu  100 10 50 800 20 0 10 10 5 0");
        CpuSteal after = CpuSteal.parse("cpu  150 10 80 890 20 0 10 40 9 0");
        assertThat(before).isEqualTo(new CpuSteal(1_000, 10));
        assertThat(after.shareSince(before)).isEqualTo(0.15);
        assertThat(before.shareSince(before)).isZero();
    }

    @Test
    void canBeReadHere() {
        assumeTrue(Files.exists(Path.of("/proc/stat")), "only Linux reports steal time");
        CpuSteal now = CpuSteal.now();
        assertThat(now.ticks()).isPositive();
        assertThat(CpuSteal.now().shareSince(now)).isBetween(0.0, 1.0);
    }
}
