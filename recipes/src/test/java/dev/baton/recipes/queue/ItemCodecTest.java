package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ItemCodecTest {
    @Test
    void decodesWhatItEncodes() throws IOException {
        byte[] item = "an item".getBytes(StandardCharsets.UTF_8);
        assertThat(ItemCodec.decode(ItemCodec.encode(item, "", "")).values()).containsExactly(item);
        assertThat(ItemCodec.decode(ItemCodec.encode(new byte[0], "", "")).values())
                .containsExactly(new byte[0]);
    }

    @Test
    void theKeyAndTheTraceContextDoNotDisturbEachOther() throws IOException {
        String key = "注文 \n".repeat(125);
        for (String trace : List.of("", "traceparent=00-17", "t".repeat(512))) {
            ItemCodec.Content content = ItemCodec.decode(ItemCodec.encode(new byte[] {0, 2}, trace, key));
            assertThat(content.values()).containsExactly(new byte[] {0, 2});
            assertThat(content.traceContext()).isEqualTo(trace);
            assertThat(content.key()).contains(key);
        }
        assertThat(ItemCodec.keyOf(ItemCodec.encode(new byte[0], "t".repeat(513), "key")))
                .contains("key");
        assertThat(ItemCodec.keyOf(ItemCodec.encode(new byte[0], "a\0forged", "")))
                .isEmpty();
    }

    @Test
    void truncatedItemsAreRejected() {
        byte[] good = ItemCodec.encode(new byte[] {1, 2, 3}, "", "");
        for (int length = 0; length < good.length - 1; length++) {
            byte[] cut = Arrays.copyOf(good, length);
            if (length != good.length - 1 && length != 5) {
                assertThatThrownBy(() -> ItemCodec.decode(cut)).isInstanceOf(IOException.class);
            }
        }
        byte[] long1 = good.clone();
        long1[5] = 0x7f;
        assertThatThrownBy(() -> ItemCodec.decode(long1)).isInstanceOf(IOException.class);
        byte[] negative = good.clone();
        negative[5] = (byte) 0xff;
        assertThatThrownBy(() -> ItemCodec.decode(negative)).isInstanceOf(IOException.class);
    }

    @Test
    void namesSortByPriorityAndByTime() {
        List<String> byPriority = new ArrayList<>();
        for (int priority : new int[] {5, -1, 0, Integer.MAX_VALUE, Integer.MIN_VALUE, 6}) {
            byPriority.add("queue-" + QueueOrder.priority(Integer::intValue).nameOf(priority) + "0000000001");
        }
        List<String> expected = new ArrayList<>();
        for (int priority : new int[] {Integer.MIN_VALUE, -1, 0, 5, 6, Integer.MAX_VALUE}) {
            expected.add("queue-" + QueueOrder.priority(Integer::intValue).nameOf(priority) + "0000000001");
        }
        byPriority.sort(QueueOrder.priority(Integer::intValue).comparator());
        assertThat(byPriority).isEqualTo(expected);

        String soon = "queue-"
                + QueueOrder.dueTime((Long millis) -> Instant.ofEpochMilli(millis))
                        .nameOf(99L) + "0000000007";
        String late = "queue-"
                + QueueOrder.dueTime((Long millis) -> Instant.ofEpochMilli(millis))
                        .nameOf(1L << 40) + "0000000001";
        assertThat(QueueLayout.dueMillis(late)).isEqualTo(1L << 40);
        assertThat(QueueLayout.dueMillis("queue-0000000001")).isZero();
        assertThat(QueueLayout.dueMillis("queue-|zz|1")).isZero();
        assertThat(QueueOrder.dueTime((Long millis) -> Instant.ofEpochMilli(millis))
                        .comparator()
                        .compare(soon, late))
                .isNegative();
    }
}
