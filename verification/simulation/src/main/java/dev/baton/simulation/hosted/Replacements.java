package dev.baton.simulation.hosted;

import dev.baton.simulation.instrument.InstrumentingClassLoader;
import java.util.HashMap;
import java.util.Map;

/** Lists the JDK and test classes that simulated classes replace in a test. */
public final class Replacements {
    private static final String HERE = "dev/baton/simulation/hosted/";
    private static final String CONCURRENT = "java/util/concurrent/";
    private static final String AWAITILITY = "org/awaitility/";
    private static final String PROXY = "dev/baton/testing/FaultProxy";

    private static final String[] WAITS = {
        CONCURRENT + "CompletableFuture.get",
        CONCURRENT + "CompletableFuture.join",
        CONCURRENT + "CompletableFuture.orTimeout",
        CONCURRENT + "CompletableFuture.runAsync",
        CONCURRENT + "CompletableFuture.supplyAsync",
        CONCURRENT + "Future.get",
        CONCURRENT + "CountDownLatch.await",
        CONCURRENT + "Semaphore.acquire",
        CONCURRENT + "BlockingQueue.take",
        CONCURRENT + "BlockingQueue.poll",
        CONCURRENT + "Executors.newCachedThreadPool",
        CONCURRENT + "Executors.newFixedThreadPool",
        CONCURRENT + "Executors.newSingleThreadExecutor",
        "java/lang/Thread.getId",
        "java/lang/Thread.join",
        "java/lang/Thread.sleep",
        "java/lang/Thread.yield",
    };

    private Replacements() {}

    /**
     * Returns a class loader for tests that run in the simulation.
     *
     * @param parent loads the unchanged classes
     * @param tree package of the tests, with a dot at the end
     */
    public static ClassLoader loader(ClassLoader parent, String tree) {
        Map<String, String> calls = new HashMap<>();
        for (String call : WAITS) {
            calls.put(call, HERE + "BlockingCalls");
        }
        return InstrumentingClassLoader.of(
                parent,
                new InstrumentingClassLoader.TestSetup(
                        tree,
                        calls,
                        Map.of("java/lang/Thread", HERE + "CooperativeThread"),
                        Map.of(
                                PROXY,
                                HERE + "SimulatedProxy",
                                PROXY + "$Direction",
                                HERE + "SimulatedProxy$Direction",
                                AWAITILITY + "Awaitility",
                                HERE + "SimulatedAwaitility",
                                AWAITILITY + "core/ConditionFactory",
                                HERE + "SimulatedAwaitility",
                                AWAITILITY + "core/ThrowingRunnable",
                                HERE + "SimulatedAwaitility$Assertion")));
    }
}
