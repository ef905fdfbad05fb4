package dev.baton.recipes.atomic;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Generates numeric ids that are unique across all clients. Ids are reserved in blocks, so most calls send no request.
 * Thread-safe.
 *
 * <pre>{@code
 * IdAllocator ids = IdAllocator.on(client, "/ids/invoices");
 * long id = ids.next();
 * }</pre>
 *
 * <p><b>Guarantee:</b> no two calls get the same id, on any client. The ids from one instance are increasing, but
 * across clients they are only roughly ordered. There can be gaps: the rest of a block is lost when its process exits,
 * and a whole block when the session is lost during its reservation. The allocator reserves the next block in the background
 * when a quarter of the current one is left.
 *
 * <p>The znode is a {@link DistributedCounter} that holds the number of ids reserved so far. If it is deleted or
 * restored from a backup, different clients can get duplicate ids. An allocator that detects this logs a warning and
 * continues after its own highest id.
 */
public final class IdAllocator {
    private static final SafeLogger LOG = SafeLogger.of(IdAllocator.class);
    private static final int BLOCK_SIZE_DEFAULT = 1_000;
    private static final int LOW_DIVISOR = 4;

    private final DistributedCounter counter;
    private final RecipeContext context;
    private final int blockSize;

    private final Deque<CompletableFuture<Long>> waiting = new ArrayDeque<>();

    /**
     * The current block. Callers take ids from it on their own thread, which is far cheaper than going through the
     * event loop.
     */
    private volatile Block block = new Block(0, 0);

    /** The number of calls queued on the event loop. Later calls must not overtake them. */
    private final AtomicInteger queued = new AtomicInteger();

    private @Nullable Long nextBlockEnd;
    private boolean reserving;

    /**
     * A block of reserved ids. {@code last} is the most recently allocated id, and {@code end} is the block's final id.
     */
    private record Block(AtomicLong last, long end) {
        Block(long start, long end) {
            this(new AtomicLong(start), end);
        }

        OptionalLong take() {
            long before = last.getAndUpdate(id -> id < end ? id + 1 : id);
            return before < end ? OptionalLong.of(before + 1) : OptionalLong.empty();
        }

        long remaining() {
            return end - last.get();
        }
    }

    private IdAllocator(BatonClient client, String path, int blockSize) {
        this.counter = DistributedCounter.on(RecipeContext.of(client).client(), path);
        this.context = RecipeContext.of(client);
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
        Arguments.atLeast("blockSize", blockSize, 1);
        return new IdAllocator(client, path, blockSize);
    }

    /**
     * Returns the next id, starting at 1. If a block has to be reserved first, the call waits at most
     * {@link BatonClient#operationTimeout()} and then fails like {@link DistributedCounter#addAndGet}. If the outcome
     * of a reservation is unknown, it reserves another block.
     */
    public long next() {
        return context.awaitRead("next id", counter.path(), this::nextAsync);
    }

    /** Asynchronous version of {@link #next}. */
    @CheckReturnValue
    public CompletableFuture<Long> nextAsync() {
        Block current = block;
        OptionalLong id = queued.get() == 0 ? current.take() : OptionalLong.empty();
        if (id.isPresent()) {
            if (current.end() - id.getAsLong() == blockSize / LOW_DIVISOR) {
                // The block is running low, so have serve() reserve the next one in the background.
                context.execute(this::serve);
            }
            return CompletableFuture.completedFuture(id.getAsLong());
        }
        queued.incrementAndGet();
        return context.callNow(() -> {
            CompletableFuture<Long> result = new CompletableFuture<>();
            waiting.add(result);
            context.execute(this::serve);
            return result;
        });
    }

    private void serve() {
        while (!waiting.isEmpty() && (block.remaining() > 0 || beginNextBlock())) {
            if (waiting.element().isDone()) { // skip a cancelled call without consuming an id
                dequeue();
            } else {
                block.take().ifPresent(id -> dequeue().complete(id));
            }
        }
        boolean low = block.remaining() <= blockSize / LOW_DIVISOR;
        if (!reserving && nextBlockEnd == null && (low || !waiting.isEmpty())) {
            reserve();
        }
    }

    private CompletableFuture<Long> dequeue() {
        queued.decrementAndGet();
        return waiting.remove();
    }

    private boolean beginNextBlock() {
        Long next = nextBlockEnd;
        if (next == null) {
            return false;
        }
        block = new Block(next - blockSize, next);
        nextBlockEnd = null;
        return true;
    }

    private void reserve() {
        reserving = true;
        long reserved = block.end();
        counter.change("add", number -> Math.addExact(atLeast(reserved, number), blockSize))
                .whenComplete((blockEnd, error) -> context.execute(() -> {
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

    /**
     * Returns the counter's value, raised if necessary to skip the ids that this allocator has already reserved. This
     * prevents duplicates if the counter has gone backward.
     */
    private long atLeast(long reserved, long number) {
        if (reserved == 0 || number >= reserved) {
            return number;
        }
        LOG.warn(
                "the counter of an id allocator went backwards because it was deleted, overwritten or restored,"
                        + " so other clients may allocate duplicate ids. Set it above all ids in use path={} counter={}"
                        + " reserved={}",
                counter.path(),
                number,
                reserved);
        return reserved;
    }

    private void failAll(Throwable error) {
        while (!waiting.isEmpty()) {
            dequeue().completeExceptionally(error);
        }
    }

    @Override
    public String toString() {
        return "IdAllocator[" + counter.path() + "]";
    }
}
