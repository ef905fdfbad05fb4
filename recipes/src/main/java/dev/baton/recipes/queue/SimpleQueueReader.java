package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The reader of a {@link SimpleQueue}, which consists of nothing but its items. Confined to the event loop. */
final class SimpleQueueReader extends QueueReader {
    SimpleQueueReader(BatonClient client, String path) {
        super(client, path);
    }

    @Override
    List<String> watchedPaths() {
        return List.of(path);
    }

    @Override
    CompletableFuture<QueueIndex> readIndex() {
        return QueueLayout.names(client, path)
                .thenCompose(names -> buildIndex(
                        names.size(),
                        () -> QueueIndex.ofItems(
                                names.stream().filter(SimpleQueueReader::isItem).toList())));
    }

    @Override
    void apply(String node, boolean exists) {
        String name = ZnodePath.name(node);
        if (ZnodePath.parent(node).equals(path) && isItem(name)) {
            index().setItem(name, exists);
        }
    }

    @Override
    @Nullable
    String chooseItem() {
        return index().freeAt(0);
    }

    private static boolean isItem(String name) {
        return name.startsWith(SimpleQueue.PREFIX);
    }
}
