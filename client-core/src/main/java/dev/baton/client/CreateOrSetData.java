package dev.baton.client;

import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Replaces the data of a znode, or creates the znode if it is missing. Tolerates other clients doing the same. */
final class CreateOrSetData {
    private static final int ROUNDS_MAX = 8;

    private final BatonClient client;
    private final String path;
    private final byte @Nullable [] data;
    private final CreateOptions creation;
    private final CompletableFuture<CreateResult> done = new CompletableFuture<>();
    private int rounds;

    /**
     * Prepares the operation without sending a request.
     *
     * @param creation the options for creating the znode if it does not exist
     */
    CreateOrSetData(BatonClient client, String path, byte @Nullable [] data, CreateOptions creation) {
        this.client = client;
        this.path = path;
        this.data = data;
        this.creation = creation;
    }

    CompletableFuture<CreateResult> run() {
        client.setDataAsync(path, data).whenComplete((stat, error) -> {
            if (error == null) {
                done.complete(new CreateResult(path, stat));
            } else if (error instanceof NoNodeException && rounds < ROUNDS_MAX) {
                rounds++;
                create();
            } else {
                done.completeExceptionally(error);
            }
        });
        return done;
    }

    private void create() {
        client.createAsync(path, data, creation).whenComplete((created, error) -> {
            if (error == null) {
                done.complete(created);
            } else if (error instanceof NodeExistsException) {
                run();
            } else {
                done.completeExceptionally(error);
            }
        });
    }
}
