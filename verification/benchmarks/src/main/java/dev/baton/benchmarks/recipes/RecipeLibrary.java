package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.clients.BatonBenchClient;
import dev.baton.benchmarks.clients.BenchClient;
import dev.baton.benchmarks.clients.ClientKind;
import dev.baton.benchmarks.clients.CuratorBenchClient;
import java.time.Duration;
import java.util.List;

/**
 * The recipes of one library, on one session. Each method waits for its result. Only one thread at a time may use it.
 */
interface RecipeLibrary extends AutoCloseable {
    /** The timeout of each operation. */
    Duration LIMIT = Duration.ofSeconds(60);

    /** A participant in an election. */
    interface Latch {
        /** Joins the election. Calls {@code elected} on any thread when this participant leads. */
        void start(Runnable elected) throws Exception;

        /** Returns the number of participants. */
        int candidates() throws Exception;

        /** Leaves the election. */
        void close() throws Exception;
    }

    /** A FIFO queue. */
    interface Queue {
        void put(byte[] item) throws Exception;

        byte[] take() throws Exception;

        /** Adds the given number of 100 B items. */
        default void fill(int items) throws Exception {
            for (int i = 0; i < items; i++) {
                put(new byte[100]);
            }
        }

        /** Takes this many items, with several concurrent takes if the library supports that. */
        default void take(int items, int atATime) throws Exception {
            for (int i = 0; i < items; i++) {
                take();
            }
        }
    }

    /** A barrier that members enter and leave together. */
    interface Barrier {
        void enter() throws Exception;

        void leave() throws Exception;
    }

    /** A call to the recipe library that a benchmark can repeat. */
    interface Call {
        void run() throws Exception;
    }

    /** Starts a client and waits until it has a session. Apache's client is not supported, since it has no recipes. */
    static RecipeLibrary connect(ClientKind kind, int port) throws Exception {
        BenchClient client = kind.connect(port);
        if (client instanceof BatonBenchClient baton) {
            return new BatonRecipeLibrary(baton);
        }
        if (client instanceof CuratorBenchClient curator) {
            return new CuratorRecipeLibrary(curator);
        }
        client.close();
        throw new IllegalArgumentException(kind.label() + "'s client does not provide recipes");
    }

    BenchClient.Lock lock(String path);

    /**
     * Returns locks for threads that share this session. If the library supports it, they hand over the lock within the
     * process.
     */
    List<BenchClient.Lock> cohort(String path, int threads);

    Latch latch(String path);

    Queue queue(String path);

    /** Starts a consumer that claims each item of a work queue, runs the handler, and removes the item. */
    AutoCloseable consumer(String path, Runnable handler) throws Exception;

    Call increment(String path);

    Barrier barrier(String path, int members);

    /** Registers instances of a service, and returns a call that queries them. */
    Call query(String path, int instances) throws Exception;

    @Override
    void close();
}
