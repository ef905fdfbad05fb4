package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.NearCache;
import dev.baton.client.cache.StreamIterator;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.WatchStream;
import dev.baton.client.error.BatonException;
import dev.baton.client.stream.StreamItem;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigView;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderView;
import dev.baton.recipes.leader.Participant;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.node.NodeValue;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** Every cache and recipe that keeps a local copy of data, each reduced to a number that a test writes and reads. */
enum LocalCopy {
    TREE_CACHE {
        @Override
        Callable<Object> open(BatonClient client, String path) {
            TreeCache cache = TreeCache.on(client, path).start();
            return () ->
                    cache.get(path).map(node -> RecipeSuite.text(node.data())).orElse(NOTHING);
        }
    },
    TREE_CACHE_CHILDREN {
        @Override
        void write(BatonClient client, String path, int number) throws InterruptedException {
            replaceChild(client, path, String.valueOf(number), number);
        }

        @Override
        Callable<Object> open(BatonClient client, String path) {
            TreeCache cache = TreeCache.withoutData(client, path).start();
            return () -> String.join(",", cache.children(path));
        }
    },
    WATCH_STREAM {
        @Override
        Callable<Object> open(BatonClient client, String path) {
            StreamIterator items = WatchStream.on(client, path).iterator();
            AtomicReference<String> last = new AtomicReference<>(NOTHING);
            return () -> {
                if (items.next(Duration.ofMillis(1)).orElse(null) instanceof StreamItem.Change change) {
                    boolean gone = change.type() == StreamItem.ChangeType.DELETED || change.data() == null;
                    last.set(gone ? NOTHING : RecipeSuite.text(change.data()));
                }
                return last.get();
            };
        }
    },
    NEAR_CACHE {
        @Override
        Callable<Object> open(BatonClient client, String path) {
            NearCache cache = NearCache.on(client, path).start();
            return () ->
                    cache.get(path).map(node -> RecipeSuite.text(node.data())).orElse(NOTHING);
        }
    },
    CACHED_VALUE {
        @Override
        Callable<Object> open(BatonClient client, String path) {
            NodeValue<String> value =
                    NodeValue.on(client, path, DataCodec.utf8()).start();
            return () -> value.cached().orElse(NOTHING);
        }
    },
    SEMAPHORE_LIMIT {
        @Override
        void write(BatonClient client, String path, int number) throws InterruptedException {
            try (DistributedSemaphore semaphore = DistributedSemaphore.on(client, path + "-permits", path, 99)) {
                semaphore.setMaxPermits(number);
            }
        }

        @Override
        Callable<Object> open(BatonClient client, String path) {
            return DistributedSemaphore.on(client, path + "-permits", path, 99)::maxPermits;
        }
    },
    SERVICE_VIEW {
        @Override
        void write(BatonClient client, String path, int number) throws InterruptedException {
            ServiceDiscovery.on(client, path)
                    .put(ServiceInstance.of("db", "db-1", "host", number).withType(ServiceType.STATIC));
        }

        @Override
        Callable<Object> open(BatonClient client, String path) {
            ServiceView view = ServiceDiscovery.on(client, path).view("db");
            return () -> view.snapshot().instances().stream()
                    .map(instance -> String.valueOf(instance.port()))
                    .collect(Collectors.joining(","));
        }
    },
    GROUP_VIEW {
        @Override
        void write(BatonClient client, String path, int number) throws InterruptedException {
            put(client, path + "/member", number);
        }

        @Override
        Callable<Object> open(BatonClient client, String path) {
            GroupView view = ProcessGroup.on(client, path).view();
            return () -> view.snapshot().members().stream()
                    .map(member -> RecipeSuite.text(member.data()))
                    .collect(Collectors.joining(","));
        }
    },
    LEADER_VIEW {
        @Override
        void write(BatonClient client, String path, int number) throws InterruptedException {
            replaceChild(client, path, "_c_" + number + "-latch-0000000000", number);
        }

        @Override
        Callable<Object> open(BatonClient client, String path) {
            LeaderView view = LeaderView.on(client, path).start();
            return () -> view.leader().map(Participant::id).orElse(NOTHING);
        }
    },
    CONFIG_VIEW {
        @Override
        void write(BatonClient client, String path, int number) throws InterruptedException {
            ConfigStore.on(client, path).publish(ConfigUpdate.of(Map.of("n", String.valueOf(number)), "test", "test"));
        }

        @Override
        Callable<Object> open(BatonClient client, String path) {
            ConfigView view = ConfigStore.on(client, path).view();
            return () -> view.version().values().getOrDefault("n", NOTHING);
        }
    };

    private static final String NOTHING = "";

    /** Stores the number in persistent znodes, so that it is part of a backup. */
    void write(BatonClient client, String path, int number) throws InterruptedException {
        put(client, path, number);
    }

    /** Opens the copy, which closes with its client, and returns a function that reads its number. */
    abstract Callable<Object> open(BatonClient client, String path);

    /** Writes the number for all kinds of copy. */
    static void writeAll(BatonClient client, String root, int number) throws InterruptedException {
        for (LocalCopy kind : values()) {
            kind.write(client, root + "/" + kind, number);
        }
    }

    /** Opens one local copy of each kind. */
    static Map<LocalCopy, Callable<Object>> openAll(BatonClient client, String root) {
        Map<LocalCopy, Callable<Object>> copies = new EnumMap<>(LocalCopy.class);
        for (LocalCopy kind : values()) {
            copies.put(kind, kind.open(client, root + "/" + kind));
        }
        return copies;
    }

    /** Waits until all copies show the number, and names those that do not. */
    static void awaitAll(Map<LocalCopy, Callable<Object>> copies, int number) {
        await().atMost(RecipeSuite.LIMIT).untilAsserted(() -> {
            Map<LocalCopy, String> wrong = new EnumMap<>(LocalCopy.class);
            for (var copy : copies.entrySet()) {
                try {
                    wrong.put(copy.getKey(), String.valueOf(copy.getValue().call()));
                } catch (BatonException e) {
                    wrong.put(copy.getKey(), e.toString());
                }
            }
            wrong.values().removeIf(String.valueOf(number)::equals);
            assertThat(wrong).as("copies that do not show %s", number).isEmpty();
        });
    }

    private static void put(BatonClient client, String path, int number) throws InterruptedException {
        client.create(
                path,
                RecipeSuite.bytes(String.valueOf(number)),
                CreateOptions.DEFAULT.withParents().withOverwrite());
    }

    private static void replaceChild(BatonClient client, String path, String name, int number)
            throws InterruptedException {
        put(client, path + "/" + name, number);
        for (String other : client.getChildren(path).names()) {
            if (!other.equals(name)) {
                client.delete(path + "/" + other);
            }
        }
    }
}
