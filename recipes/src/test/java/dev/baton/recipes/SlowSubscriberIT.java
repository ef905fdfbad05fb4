package dev.baton.recipes;

import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.cache.StreamIterator;
import dev.baton.client.cache.WatchStream;
import dev.baton.client.stream.StreamItem;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.lang.ref.WeakReference;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;

class SlowSubscriberIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aStreamReportsAGapEvenIfTheLastChangesWereDropped(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        get(client.createAsync(path, null, CreateOptions.DEFAULT.withParents()));
        WatchStream stream = closing(WatchStream.on(client, path, 8, Runnable::run));
        StreamIterator slow = closing(stream.iterator());
        StreamIterator fast = closing(stream.iterator());
        get(stream.ready());
        for (int i = 0; i < 100; i++) {
            String node = path + "/" + i;
            get(client.createAsync(node, null));
            awaitItem(
                    fast,
                    item -> item instanceof StreamItem.Change change
                            && change.path().equals(node));
        }

        awaitItem(slow, StreamItem.Gap.class::isInstance);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aStreamForgetsAClosedIterator(BackEnd kind) throws Exception {
        WatchStream stream = closing(WatchStream.on(client(kind), path));

        WeakReference<StreamIterator> closed = useAndClose(stream);

        await().atMost(LIMIT).until(() -> {
            System.gc();
            return closed.refersTo(null);
        });
    }

    private static WeakReference<StreamIterator> useAndClose(WatchStream stream) throws InterruptedException {
        try (StreamIterator items = stream.iterator()) {
            awaitItem(items, StreamItem.Resynced.class::isInstance);
            return new WeakReference<>(items);
        }
    }

    private static void awaitItem(StreamIterator items, Predicate<StreamItem> wanted) throws InterruptedException {
        StreamItem item;
        do {
            item = items.next(LIMIT).orElseThrow();
        } while (!wanted.test(item));
    }
}
