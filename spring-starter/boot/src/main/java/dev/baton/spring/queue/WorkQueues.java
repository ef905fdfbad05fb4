package dev.baton.spring.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** The work queues that an application uses by name, with their codecs and observations. Thread-safe. */
final class WorkQueues {
    private static final String ROOT = "/queues/";
    private static final List<String> RESERVED_SUFFIXES = List.of("-claims", "-state", "-dead");

    /**
     * The maximum number of queues without a listener to track, because their names may come from application data.
     * Further ones work but get no meters.
     */
    private static final int KNOWN_QUEUES_MAX = 100;

    /** The maximum size of an item's trace context; see {@link WorkQueueOptions#withTraceContext}. */
    private static final int TRACE_BYTES_MAX = 512;

    /** Passes the trace context of a put to the queue, which asks for it on the same thread. */
    @SuppressWarnings("ThreadLocalUsage") // one for each application, and set only during a put
    private final ThreadLocal<String> traceOfPut = new ThreadLocal<>();

    final PayloadCodecs codecs;

    private final ListableBeanFactory beans;
    private final Supplier<ObservationRegistry> observations;
    private final Map<String, WorkQueue<byte[]>> known = new ConcurrentHashMap<>();
    private final Set<String> listened = ConcurrentHashMap.newKeySet();
    private final List<BiConsumer<String, WorkQueue<?>>> observers = new CopyOnWriteArrayList<>();

    /** Creates the registry. It looks up other beans only when it needs them. */
    WorkQueues(ListableBeanFactory beans) {
        this.beans = beans;
        this.codecs = new PayloadCodecs(beans);
        this.observations = SingletonSupplier.of(
                () -> beans.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP));
    }

    /**
     * Returns the path for the name of a queue.
     *
     * @throws IllegalArgumentException if the name ends in a suffix that is reserved for the internal znodes of another
     *     queue. This applies even if that queue does not exist yet, since any application may create it. Also if it
     *     ends with a space. An absolute path is accepted in both cases, so that such a queue can be drained.
     */
    static String pathOf(String queue) {
        if (queue.startsWith("/")) {
            return queue;
        }
        if (queue.endsWith(" ")) {
            throw new IllegalArgumentException("the name '" + queue + "' ends with a space, which MySQL ignores when it"
                    + " compares names; remove it. If items or tasks are stored under this name, keep a listener for the"
                    + " path '" + ROOT + queue + "' until they are done");
        }
        for (String suffix : RESERVED_SUFFIXES) {
            if (queue.endsWith(suffix)) {
                throw new IllegalArgumentException("the name " + queue
                        + " is reserved, because each queue keeps its own" + " data under its name with " + suffix
                        + "; choose another name, or give an absolute path");
            }
        }
        return ROOT + queue;
    }

    /** Returns the name for which {@link #pathOf} returns a path. */
    static String nameOf(String path) {
        return path.startsWith(ROOT)
                        && !path.endsWith(" ")
                        && RESERVED_SUFFIXES.stream().noneMatch(path::endsWith)
                ? path.substring(ROOT.length())
                : path;
    }

    /** Returns whether a path is among those at which the work queue at another path keeps its own znodes. */
    static boolean isReservedBy(String owner, String path) {
        return RESERVED_SUFFIXES.stream().anyMatch(suffix -> (path + "/").startsWith(owner + suffix + "/"));
    }

    /**
     * Reports each known queue to an observer, and later each new queue on first use. A queue may be reported twice.
     */
    void observe(BiConsumer<String, WorkQueue<?>> observer) {
        observers.add(observer);
        known.forEach(observer);
    }

    /** Returns the shared queue object for producers and operators. */
    WorkQueue<byte[]> raw(String queue) {
        String path = pathOf(queue);
        WorkQueue<byte[]> found = known.get(path);
        if (found != null) {
            return found;
        }
        WorkQueue<byte[]> created = untracked(path);
        boolean tracked = listened.contains(path) || known.size() - listened.size() < KNOWN_QUEUES_MAX;
        if (tracked && known.putIfAbsent(path, created) == null) {
            observers.forEach(observer -> observer.accept(path, created));
        }
        return created;
    }

    /** Returns a new queue object for producers and operators, which gets no meters. */
    WorkQueue<byte[]> untracked(String queue) {
        return WorkQueue.on(
                client(),
                pathOf(queue),
                DataCodec.bytes(),
                WorkQueueOptions.DEFAULT.withTraceContext(() -> Objects.requireNonNullElse(traceOfPut.get(), "")));
    }

    /** Registers the meters of a queue. */
    void track(String queue) {
        var unused = raw(queue);
    }

    /** Returns a new queue object for a consumer, which must close it. */
    WorkQueue<Object> open(String queue, DataCodec<Object> codec, WorkQueueOptions<Object> options) {
        listened.add(pathOf(queue));
        track(queue);
        return WorkQueue.on(client(), pathOf(queue), codec, options);
    }

    /** Returns the client, or throws an {@link IllegalStateException} that explains the fix. */
    BatonClient client() {
        BatonClient client = beans.getBeanProvider(BatonClient.class).getIfAvailable();
        if (client == null) {
            throw new IllegalStateException(
                    "there is no BatonClient, so queues are not available. Set baton.enabled=true, or define a"
                            + " BatonClient bean.");
        }
        return client;
    }

    /** Serializes a payload. */
    byte[] encode(Object payload) {
        return codecs.encode(Objects.requireNonNull(payload, "payload"));
    }

    /** Adds a serialized item, and returns its id. */
    String put(String queue, byte[] item, Duration delay) {
        WorkQueue<byte[]> target = raw(queue);
        return observePut(queue, "", trace -> withTrace(trace, () -> target.put(item, delay)));
    }

    /** Starts a put, and returns a task that waits for it and ends its observation. A queue's items keep their order. */
    Runnable startPut(String queue, byte[] item, Duration delay) {
        WorkQueue<byte[]> target = known.get(pathOf(queue));
        if (target == null) {
            // Each put to an untracked queue has its own queue object, and only one object keeps the order of its puts.
            put(queue, item, delay);
            return () -> {};
        }
        Map<String, String> headers = new LinkedHashMap<>();
        Observation observation = observationOfPut(queue, "", headers).start();
        CompletableFuture<String> id;
        try {
            id = withTrace(format(headers), () -> target.putAsync(item, delay));
        } catch (RuntimeException e) {
            observation.error(e).stop();
            throw e;
        }
        return () -> {
            try {
                observation.scoped(
                        () -> RecipeContext.of(client()).awaitDespiteInterrupt("put", pathOf(queue), () -> id));
            } finally {
                observation.stop();
            }
        };
    }

    private <T> T withTrace(String trace, Supplier<T> put) {
        traceOfPut.set(trace);
        try {
            return put.get();
        } finally {
            traceOfPut.remove();
        }
    }

    /**
     * Runs a put in its observation, and passes it the trace context to store with the item.
     *
     * @param taskKey empty if there is none
     */
    <T> T observePut(String queue, String taskKey, Function<String, T> put) {
        Map<String, String> headers = new LinkedHashMap<>();
        return observationOfPut(queue, taskKey, headers).observe(() -> put.apply(format(headers)));
    }

    /** @param headers receives the trace headers when the observation starts */
    private Observation observationOfPut(String queue, String taskKey, Map<String, String> headers) {
        SenderContext<Map<String, String>> context =
                new SenderContext<>((carrier, key, value) -> headers.put(key, value), Kind.PRODUCER);
        context.setCarrier(headers);
        return observation("put", queue, taskKey, context);
    }

    /** Returns the observation for one call of a listener, which continues the trace of the item's put. */
    Observation observeHandler(String queue, WorkItem<?> item) {
        Map<String, String> headers = new HashMap<>();
        item.traceContext().orElse("").lines().forEach(line -> {
            int separator = line.indexOf('=');
            if (separator > 0) {
                headers.put(line.substring(0, separator), line.substring(separator + 1));
            }
        });
        ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get, Kind.CONSUMER);
        context.setCarrier(headers);
        return observation("process", queue, item.key().orElse(""), context)
                .highCardinalityKeyValue("item", item.id())
                .highCardinalityKeyValue("attempt", Integer.toString(item.attempt()));
    }

    private Observation observation(String operation, String queue, String taskKey, Observation.Context context) {
        String path = known.containsKey(pathOf(queue)) ? pathOf(queue) : "other";
        Observation observation = Observation.createNotStarted(
                        "baton.queue." + operation, () -> context, observations.get())
                .contextualName(operation + " " + path)
                .lowCardinalityKeyValue("queue", path);
        return taskKey.isEmpty() ? observation : observation.highCardinalityKeyValue("key", taskKey);
    }

    /**
     * Formats trace headers, omitting the longest ones if they do not all fit, so that large baggage does not break the
     * link to the trace.
     */
    private static String format(Map<String, String> headers) {
        List<String> lines = headers.entrySet().stream()
                .map(header -> header.getKey() + "=" + header.getValue() + "\n")
                .sorted(Comparator.comparingInt(String::length))
                .toList();
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            if ((text + line).getBytes(StandardCharsets.UTF_8).length <= TRACE_BYTES_MAX) {
                text.append(line);
            }
        }
        return text.toString();
    }
}
