package dev.baton.recipes.atomic;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives out numbers that are unique among all clients. It reserves them in blocks, so that most calls send no request.
 * Thread-safe.
 *
 * <pre>{@code
 * IdAllocator ids = IdAllocator.on(client, "/ids/invoices");
 * long id = ids.next();
 * }</pre>
 *
 * <p><b>Guarantee:</b> no two calls of any clients get the same number. The numbers of one object increase. Among all
 * clients they are only roughly in order. Some are never used: the rest of a block when its process ends, and a whole
 * block when the reply to its reservation is lost. The allocator reserves the next block in the background when a
 * quarter of the present one is left.
 *
 * <p>The znode is that of a {@link DistributedCounter}: the number of ids that clients have reserved.
 */
public final class IdAllocator {
    private static final int BLOCK_SIZE_DEFAULT = 1_000;
    private static final int LOW_DIVISOR = 4;

    private final DistributedCounter counter;
    private final Callbacks callbacks;
    private final int blockSize;
    private final SerialExecutor serial = new SerialExecutor();

    // only tasks of serial use these
    private final Deque<CompletableFuture<Long>> waiting = new ArrayDeque<>();
    private long last;
    private long end;
    private @Nullable Long nextBlockEnd;
    private boolean reserving;

    private IdAllocator(BatonClient client, String path, int blockSize) {
        this.counter = DistributedCounter.on(ClientHooks.onEventLoop(client), path);
        this.callbacks = Callbacks.of(client);
        this.blockSize = blockSize;
    }

    /** Returns an allocator that reserves blocks of 1,000 numbers at a path. Sends no request. */
    public static IdAllocator on(BatonClient client, String path) {
        return on(client, path, BLOCK_SIZE_DEFAULT);
    }

    /**
     * Returns an allocator for a path. Sends no request.
     *
     * @param blockSize the number of ids in a block, at least 1. Clients can use different sizes for the same path
     */
    public static IdAllocator on(BatonClient client, String path, int blockSize) {
        if (blockSize < 1) {
            throw new IllegalArgumentException("blockSize is " + blockSize + "; it must be at least 1");
        }
        return new IdAllocator(client, path, blockSize);
    }

    /**
     * Returns the next id; the first one is 1. If it has to reserve a block, it waits for
     * {@link BatonClient#operationTimeout()} at most, and then fails as {@link DistributedCounter#addAndGet} does.
     * After an unknown outcome it reserves another block.
     */
    public long next() throws InterruptedException {
        return RecipeUtils.await(counter.client(), this::nextAsync);
    }

    /** Does the same as {@link #next} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> nextAsync() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        serial.execute(() -> {
            waiting.add(result);
            serve();
        });
        return callbacks.result(result);
    }

    private void serve() {
        while (!waiting.isEmpty() && (last < end || beginNextBlock())) {
            waiting.remove().complete(++last);
        }
        boolean low = end - last <= blockSize / LOW_DIVISOR;
        if (!reserving && nextBlockEnd == null && (low || !waiting.isEmpty())) {
            reserve();
        }
    }

    private boolean beginNextBlock() {
        Long next = nextBlockEnd;
        if (next == null) {
            return false;
        }
        last = next - blockSize;
        end = next;
        nextBlockEnd = null;
        return true;
    }

    private void reserve() {
        reserving = true;
        counter.addAndGetAsync(blockSize)
                .whenComplete((blockEnd, error) -> serial.execute(() -> {
                    reserving = false;
                    if (error == null) {
                        nextBlockEnd = blockEnd;
                        serve();
                    } else if (error instanceof OutcomeUnknownException && !waiting.isEmpty()) {
                        reserve();
                    } else {
                        failAll(error);
                    }
                }));
    }

    private void failAll(Throwable error) {
        while (!waiting.isEmpty()) {
            waiting.remove().completeExceptionally(error);
        }
    }

    @Override
    public String toString() {
        return "IdAllocator[" + counter.path() + "]";
    }
}
