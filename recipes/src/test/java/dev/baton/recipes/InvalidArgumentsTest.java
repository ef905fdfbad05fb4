package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.ConsistencyToken;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.client.DnsSrvHostProvider;
import dev.baton.client.ReadBatch;
import dev.baton.client.Reconfiguration;
import dev.baton.client.SaslOptions;
import dev.baton.client.ServerAddress;
import dev.baton.client.TlsOptions;
import dev.baton.client.cache.NearCache;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.WatchStream;
import dev.baton.data.Acl;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigType;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.LoadBalancingPolicy;
import dev.baton.recipes.discovery.OutlierOptions;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceViewOptions;
import dev.baton.recipes.group.GroupViewOptions;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.leader.LeaderView;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.testing.BatonTest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Calls each public method of the client and the recipes with one invalid argument at a time. The call itself must
 * throw, even if it is asynchronous, and the message must say what is allowed.
 */
@BatonTest
class InvalidArgumentsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Numeric parameters that may be negative. Znode versions wrap around. */
    private static final Set<String> SIGNED =
            Set.of("version", "newVersion", "newFromVersion", "delta", "value", "expected");

    /** String parameters that may be empty. */
    private static final Set<String> FREE_TEXT = Set.of(
            "password",
            "value",
            "trace",
            "newZone",
            "newPayload",
            "chroot",
            "LockOwner.of",
            "WorkQueue.relay",
            "WorkQueue.relayAsync",
            "LoadBalancingPolicy.sticky",
            "LoadBalancingPolicy.zoneAware");

    private static final List<Class<?>> FACTORIES = List.of(
            AuthInfo.class,
            SaslOptions.class,
            DnsSrvHostProvider.class,
            DataCodec.class,
            LoadBalancingPolicy.class,
            PartitionAssigner.class);

    private final List<Object> samples = new ArrayList<>();
    private final Set<String> wrong = new TreeSet<>();

    @Test
    void everyMethodRejectsThemImmediately(BatonClient client, @TempDir Path dir) throws Exception {
        List<Object> receivers = receivers(client);
        samples.addAll(List.of(
                client,
                Duration.ofSeconds(1),
                new byte[0],
                new char[0],
                dir.resolve("file"),
                Instant.EPOCH,
                ZoneOffset.UTC,
                DataCodec.utf8(),
                Map.of(),
                AuthInfo.digest("user", "secret"),
                SaslOptions.digestMd5("user", "secret"),
                LoadBalancingPolicy.roundRobin(),
                new NodeValue.Versioned<>(Optional.empty(), 0, 0)));
        samples.addAll(receivers);
        try {
            for (Class<?> type : FACTORIES) {
                checkMethods(type, null);
            }
            for (Object receiver : receivers) {
                checkMethods(receiver instanceof LockHandle ? LockHandle.class : receiver.getClass(), receiver);
            }
        } finally {
            for (Object receiver : receivers) {
                if (receiver instanceof AutoCloseable resource && receiver != client) {
                    resource.close();
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"host:8080", "http://host", "a b", "host/x", "[foo]", "a,b"})
    void aHostMustBeANameOrAnAddress(String host) {
        assertRejected(() -> ServiceInstance.of("orders", host, 80), "expected a host name");
        assertRejected(() -> new ServerAddress(host, 2181), "expected a host name");
    }

    @Test
    void anInstanceMayHaveABracketedAddress() {
        assertThat(ServiceInstance.of("orders", "[::1]", 80).uri()).hasToString("http://[::1]:80");
    }

    static Stream<Arguments> meaninglessValues() {
        return Stream.of(
                rejected("TLSv1.3", () -> TlsOptions.DEFAULT.withProtocols(List.of("TLS1.3"))),
                rejected("TLS_", () -> TlsOptions.DEFAULT.withCiphers(List.of("ECDHE-RSA-AES128-GCM-SHA256"))),
                rejected("server.N", () -> Reconfiguration.ofLeaving("abc")),
                rejected("is forever;", () -> JobSpec.of("job", ChronoUnit.FOREVER.getDuration())));
    }

    private static Arguments rejected(String message, ThrowingCallable call) {
        return Arguments.of(message, call);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void meaninglessValues(String message, ThrowingCallable call) {
        assertRejected(call, message);
    }

    @Test
    void aDueTimeMustFitInEpochMilliseconds(BatonClient client) throws Exception {
        QueueOrder<String> order = QueueOrder.dueTime(item -> item.equals("never") ? Instant.MAX : Instant.EPOCH);
        try (WorkQueue<String> queue = WorkQueue.on(client, "/due", DataCodec.utf8(), order)) {
            queue.put("now");
            WorkItem<String> item = queue.take(LIMIT);

            assertRejected(() -> queue.put("never"), "must be between");
            assertRejected(() -> item.postpone("later", Instant.MAX), "must be between");
        }
    }

    @Test
    void aConsumerNeedsAnOpenQueueAndABoundedConcurrency(BatonClient client) {
        WorkQueue<String> queue = WorkQueue.on(client, "/closed", DataCodec.utf8());
        queue.close();

        assertThatIllegalStateException().isThrownBy(() -> queue.consume(item -> {}));
        assertRejected(() -> queue.consume(Integer.MAX_VALUE, item -> {}), "must be between 1 and");
    }

    @Test
    void aNullTraceContextIsNoContext(BatonClient client) throws Exception {
        try (WorkQueue<String> queue = WorkQueue.on(
                client, "/untraced", DataCodec.utf8(), WorkQueueOptions.DEFAULT.withTraceContext(() -> null))) {
            queue.put("item");

            assertThat(queue.take(LIMIT).traceContext()).isEmpty();
        }
    }

    private static void assertRejected(ThrowingCallable call, String message) {
        assertThatIllegalArgumentException().isThrownBy(call).withMessageContaining(message);
    }

    private static List<Object> receivers(BatonClient client) throws InterruptedException {
        Mutex mutex = Mutex.on(client, "/mutex");
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        ServiceInstance instance = ServiceInstance.of("orders", "host", 80);
        ConfigStore store = ConfigStore.on(client, "/config");
        ConfigType<String> type = ConfigType.of(DataCodec.of(value -> new byte[] {'{', '}'}, bytes -> ""));
        ProcessGroup group = ProcessGroup.on(client, "/group");
        QueueOrder<String> order = QueueOrder.dueTime(item -> Instant.EPOCH);
        WorkQueue<String> work = WorkQueue.on(client, "/work", DataCodec.utf8(), order);
        work.put("item");
        WatchStream stream = WatchStream.on(client, "/stream");
        DistributedDoubleBarrier barrier = DistributedDoubleBarrier.on(client, "/double", 1);
        return List.of(
                client,
                client.transaction(),
                ClientOptions.of("host:2181"),
                CreateOptions.DEFAULT,
                DeleteOptions.DEFAULT,
                TlsOptions.DEFAULT,
                ReadBatch.EMPTY,
                Reconfiguration.ofLeaving("1"),
                ConsistencyToken.of(client),
                TreeCache.on(client, "/tree"),
                NearCache.on(client, "/"),
                stream,
                stream.iterator(),
                HealthCheck.polling(() -> true, LIMIT),
                mutex,
                mutex.acquire(LIMIT),
                MultiLock.of(List.of(mutex)),
                CohortLock.of(mutex, 1),
                DistributedReadWriteLock.on(client, "/rw"),
                DistributedSemaphore.on(client, "/permits", "/limit", 1),
                LockInspector.on(client, "/mutex"),
                LockOptions.DEFAULT,
                LockOwner.UNNAMED,
                LeaderLatch.on(client, "/leader"),
                LeaderView.on(client, "/leader"),
                LeaderOptions.DEFAULT,
                DistributedBarrier.on(client, "/barrier"),
                DistributedCountDownLatch.on(client, "/latch"),
                barrier,
                barrier.enter(LIMIT),
                DistributedCounter.on(client, "/counter"),
                IdAllocator.on(client, "/ids"),
                NodeValue.on(client, "/value", DataCodec.utf8()),
                PersistentNode.on(client, "/node", new byte[0]),
                SimpleQueue.on(client, "/simple", DataCodec.utf8()),
                work,
                work.take(LIMIT),
                order,
                WorkQueueOptions.DEFAULT,
                WorkQueue.on(client, "/idle", DataCodec.utf8()).consume(item -> {}),
                group,
                group.join("member", new byte[0]),
                group.view(),
                GroupViewOptions.DEFAULT,
                PartitionAssignerOptions.of("member"),
                DistributedScheduler.on(client, "/jobs", "instance"),
                DistributedScheduler.on(client, "/jobs", "instance").schedule("idle", LIMIT, run -> {}),
                JobInspector.on(client),
                JobInspector.on(client).job("/jobs/idle"),
                JobSpec.of("job", LIMIT),
                discovery,
                instance,
                ServiceInstance.builder().name("orders"),
                discovery.register(instance),
                discovery.view("orders"),
                discovery.loadBalancer("orders"),
                ServiceViewOptions.DEFAULT,
                OutlierOptions.DEFAULT,
                store,
                store.view(),
                type,
                store.view(type),
                ConfigUpdate.of(Map.of(), "author", "reason"),
                store.subscribe("instance", version -> {}));
    }

    /** Checks the methods of a type; only the static ones if there is no receiver. */
    private void checkMethods(Class<?> type, @Nullable Object receiver) throws IllegalAccessException {
        for (Method method : type.getMethods()) {
            boolean callable = receiver != null || Modifier.isStatic(method.getModifiers());
            // Skip blocking methods that delegate to an asynchronous variant, and callbacks such as onNext, which
            // applications do not call.
            boolean skipped = method.getName().matches("equals|compareTo|on(Next|Error|Subscribe)")
                    || Arrays.stream(type.getMethods())
                            .anyMatch(other -> other.getName().equals(method.getName() + "Async"));
            if (callable && !skipped && method.getDeclaringClass().getName().startsWith("dev.baton")) {
                method.setAccessible(true);
                for (int i = 0; i < method.getParameterCount(); i++) {
                    for (Object invalid : invalidValues(method, method.getParameters()[i])) {
                        check(receiver, method, i, invalid);
                    }
                }
            }
        }
    }

    private static List<@Nullable Object> invalidValues(Method method, Parameter parameter) {
        Class<?> type = parameter.getType();
        List<@Nullable Object> values = new ArrayList<>();
        // Do not pass null for a generic value, because the codec decides whether it can encode null.
        if (!type.isPrimitive()
                && type != Object.class
                && !parameter.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
            values.add(null);
        }
        if (type == String.class && !FREE_TEXT.contains(parameter.getName()) && !FREE_TEXT.contains(nameOf(method))) {
            // An instance that another library registered can have a blank id, and must be removable.
            values.addAll(nameOf(method).equals("ServiceDiscovery.removeAsync") ? List.of("") : List.of("", " "));
        } else if ((type == int.class || type == long.class) && !SIGNED.contains(parameter.getName())) {
            values.add(-7);
        } else if (type == double.class) {
            values.addAll(List.of(Double.NaN, -7.0, 7.0));
        } else if (type == Duration.class) {
            values.add(Duration.ofSeconds(-7));
        }
        return values;
    }

    private void check(@Nullable Object receiver, Method method, int index, @Nullable Object invalid)
            throws IllegalAccessException {
        Object[] arguments = Stream.of(method.getParameters()).map(this::valid).toArray();
        arguments[index] = invalid;
        String call = nameOf(method) + "/" + arguments.length + " with " + method.getParameters()[index].getName()
                + " = '" + invalid + "'";
        try {
            method.invoke(receiver, arguments);
            wrong.add(call + " succeeds");
        } catch (InvocationTargetException e) {
            Throwable error = e.getCause();
            // Require the invalid value in the message, to be sure that the exception is about this argument.
            String value = invalid instanceof String
                    ? "'" + invalid + "'"
                    : invalid instanceof Duration ? "-7s" : String.valueOf(invalid);
            boolean right = invalid == null
                    ? error instanceof NullPointerException
                    : error instanceof IllegalArgumentException
                            && error.getMessage().contains(value)
                            && error.getMessage().matches("(?s).*(must|expected).*");
            if (!right) {
                wrong.add(call + " throws " + error);
            }
        }
    }

    private static String nameOf(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    private @Nullable Object valid(Parameter parameter) {
        Class<?> type = parameter.getType();
        String name = parameter.getName();
        if (type == String.class || type == Object.class) {
            return name.matches("(?i).*(path|root|base|prefix)")
                    ? "/" + name
                    : name.equals("cron") ? "* * * * *" : "text";
        } else if (type.isPrimitive()) {
            return type == boolean.class ? Boolean.TRUE : (Object) 1;
        } else if (type == List.class || type == Collection.class) {
            return name.equals("acl") ? Acl.OPEN : List.of("text");
        } else if (type == String[].class) {
            return new String[] {"/text"};
        } else if (type.isEnum()) {
            return type.getEnumConstants()[0];
        }
        return samples.stream()
                .filter(type::isInstance)
                .findFirst()
                .orElseGet(() -> type.isInterface()
                        ? Proxy.newProxyInstance(
                                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null)
                        : null);
    }
}
