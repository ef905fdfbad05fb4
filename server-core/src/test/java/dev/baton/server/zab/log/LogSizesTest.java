package dev.baton.server.zab.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class LogSizesTest {
    @Test
    void theSizeOfAnyTailIsNeverTooSmallAndAtMostAFewPercentTooLarge() {
        Random random = new Random(1);
        int count = 50_000;
        long[] totals = new long[count + 1];
        LogSizes sizes = new LogSizes();
        for (int zxid = 1; zxid <= count; zxid++) {
            int bytes = zxid > 10_000 && zxid < 13_000 ? 100_000 : 40 + random.nextInt(100);
            totals[zxid] = totals[zxid - 1] + bytes;
            sizes.append(zxid, bytes);
        }

        for (int zxid = 0; zxid <= count; zxid += 7) {
            long exact = totals[count] - totals[zxid];
            assertThat(sizes.bytesAfter(zxid)).isBetween(exact, exact + exact / 32);
        }
    }

    @Test
    void truncatedEntriesDoNotCount() {
        LogSizes sizes = new LogSizes();
        sizes.append(1, 10);
        sizes.append(2, 20);
        sizes.append(3, 1_000);

        sizes.truncate(2);
        sizes.append(7, 5);

        assertThat(sizes.bytesAfter(1)).isEqualTo(25);
    }
}
