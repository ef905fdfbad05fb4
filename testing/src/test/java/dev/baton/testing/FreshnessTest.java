package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.cache.StreamIterator;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.WatchStream;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.Freshness.Level;
import dev.baton.client.stream.StreamItem;
import dev.baton.testing.FaultProxy.Direction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks the freshness of a cache while its connection is lost and restored. The cache reports {@code STALE}, then
 * {@code RESYNCING} until the replies have arrived, and then {@code LIVE}. Once it is live, it includes the changes
 * that were made in the meantime.
 */
@Timeout(120)
class FreshnessTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ROOT = "/fresh";
    private static final String NODE = ROOT + "/node";

    private EmbeddedBaton server;
    private FaultProxy proxy;
    private BatonClient reading;
    private BatonClient writing;
    private final AtomicBoolean holding = new AtomicBoolean();
    private final AtomicBoolean stopped = new AtomicBoolean();

    @BeforeEach
    void open() {
        server = EmbeddedBaton.start();
        proxy = FaultProxy.to(server);
        reading =
                BatonClient.connect(ClientOptions.of(proxy.connectString()).withSessionTimeout(Duration.ofSeconds(40)));
        writing = BatonClient.connect(server.connectString());
        // This listener runs before the caches learn of the resumed session. From here on, hold back all replies to
        // them.
        RecipeContext.of(reading).addStateListener(change -> {
            if (holding.get() && change.state() == ConnectionState.CONNECTED) {
                proxy.hold(Direction.TO_CLIENT);
            }
        });
        writing.create(ROOT, bytes("root"));
        writing.create(NODE, bytes("old"));
    }

    @AfterEach
    void close() {
        stopped.set(true);
        proxy.heal();
        reading.close();
        writing.close();
        proxy.close();
        server.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aTreeCacheIsResyncingUntilItShowsMissedChanges() throws Exception {
        try (TreeCache cache = TreeCache.on(reading, ROOT).start()) {
            cache.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(text(cache)).isEqualTo("old");
            List<Look> looks = missAChange(cache::freshness, () -> text(cache).equals("new"));
            assertThat(levels(looks)).containsExactly(Level.STALE, Level.RESYNCING, Level.LIVE);
            assertThat(looks).contains(new Look(Level.STALE, false), new Look(Level.RESYNCING, false));
            assertThat(looks).doesNotContain(new Look(Level.LIVE, false));
        }
    }

    @Test
    void aStreamIsResyncingUntilItHasReportedMissedChanges() throws Exception {
        try (WatchStream stream = WatchStream.on(reading, ROOT).start();
                StreamIterator items = stream.iterator()) {
            stream.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            untilResynced(items);
            List<Look> looks =
                    missAChange(stream::freshness, () -> stream.freshness().zxid() >= writing.lastZxid());
            assertThat(levels(looks)).containsExactly(Level.STALE, Level.RESYNCING, Level.LIVE);
            assertThat(looks).contains(new Look(Level.STALE, false), new Look(Level.RESYNCING, false));
            assertThat(looks).doesNotContain(new Look(Level.LIVE, false));
            assertThat(untilResynced(items)).contains("DATA_CHANGED " + NODE + "=new");
        }
    }

    /**
     * What a reader sees at one moment.
     *
     * @param current whether the cache shows the change; read after the freshness level
     */
    private record Look(Level level, boolean current) {}

    /** Returns the levels, without consecutive duplicates. */
    private static List<Level> levels(List<Look> looks) {
        List<Level> levels = new ArrayList<>();
        for (Look look : looks) {
            if (levels.isEmpty() || levels.get(levels.size() - 1) != look.level()) {
                levels.add(look.level());
            }
        }
        return levels;
    }

    private static String text(TreeCache cache) {
        return new String(cache.get(NODE).orElseThrow().data(), StandardCharsets.UTF_8);
    }

    private static List<String> untilResynced(StreamIterator items) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        StreamItem item;
        do {
            item = items.next(LIMIT).orElseThrow(() -> new AssertionError("only " + texts));
            texts.add(
                    item instanceof StreamItem.Change change && change.data() != null
                            ? change.type() + " " + change.path() + "="
                                    + new String(change.data(), StandardCharsets.UTF_8)
                            : item.toString());
        } while (!(item instanceof StreamItem.Resynced));
        return texts;
    }

    /**
     * Breaks the connection and changes the znode. Then it restores the connection, first without replies and then with
     * them.
     *
     * @return what a busy reader sees from {@code STALE} to {@code LIVE}, without repetitions
     */
    private List<Look> missAChange(Supplier<Freshness> freshness, BooleanSupplier current) throws Exception {
        proxy.refuse();
        proxy.cut();
        await("the cut to be noticed").atMost(LIMIT).until(() -> freshness.get().level() == Level.STALE);
        writing.setData(NODE, bytes("new"));
        List<Look> looks = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(
                () -> {
                    Level level = Level.STALE;
                    while (level != Level.LIVE && !stopped.get()) {
                        level = freshness.get().level();
                        // Read the data after the freshness level, because the cache must show the change as soon as
                        // the level is LIVE.
                        Look look = new Look(level, current.getAsBoolean());
                        if (looks.isEmpty() || !looks.get(looks.size() - 1).equals(look)) {
                            looks.add(look);
                        }
                        Thread.onSpinWait();
                    }
                },
                task -> new Thread(task).start());
        await("the reader to look").atMost(LIMIT).until(() -> !looks.isEmpty());
        holding.set(true);
        proxy.heal();
        await("the reader to see that the copy is being compared")
                .atMost(LIMIT)
                .until(() -> looks.contains(new Look(Level.RESYNCING, false)));
        assertThat(reading.state()).isEqualTo(ConnectionState.CONNECTED);
        holding.set(false);
        proxy.heal();
        reader.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        return looks;
    }
}
