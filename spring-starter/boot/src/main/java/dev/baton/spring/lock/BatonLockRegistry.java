package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.recipes.RecipeSource;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.integration.support.locks.ExpirableLockRegistry;

/**
 * Provides a distributed lock for each key. Thread-safe.
 *
 * <p>The lock's path consists of the root and the string form of the key; see {@link KeyMapping}.
 *
 * <p>To share locks with Spring Integration's {@code ZookeeperLockRegistry}, use its root and
 * {@link KeyMapping#VERBATIM}. That mapping is the default only for the root {@code /SpringIntegration-LockRegistry}.
 *
 * <p>The registry returns the same object for a key as long as the application holds a reference to it.
 */
public final class BatonLockRegistry implements ExpirableLockRegistry<FencedRegistryLock>, RecipeSource {
    private final BatonClient client;
    private final String root;
    private final LockOptions options;
    private final KeyMapping keyMapping;
    private final LockObservations observations;
    private final ActiveLocks active = new ActiveLocks();

    /** Locks by path, garbage-collected once the application no longer references them. */
    private final Map<String, LockReference> locks = new ConcurrentHashMap<>();

    private final ReferenceQueue<RegistryLock> collected = new ReferenceQueue<>();

    private static final class LockReference extends WeakReference<RegistryLock> {
        private final String path;

        LockReference(String path, RegistryLock lock, ReferenceQueue<RegistryLock> collected) {
            super(lock, collected);
            this.path = path;
        }
    }

    /**
     * Creates a registry under the given root path, without contacting a server.
     *
     * @throws IllegalArgumentException if {@code root} is not a valid path
     */
    public BatonLockRegistry(BatonClient client, String root) {
        this(client, root, LockOptions.DEFAULT);
    }

    /**
     * Creates a registry whose locks use the given options, without contacting a server.
     *
     * @throws IllegalArgumentException if {@code root} is not a valid path
     */
    public BatonLockRegistry(BatonClient client, String root, LockOptions options) {
        this(client, root, options, KeyMapping.defaultFor(root));
    }

    /**
     * Creates a registry with the given mapping from keys to paths, without contacting a server.
     *
     * @throws IllegalArgumentException if {@code root} is not a valid path
     */
    public BatonLockRegistry(BatonClient client, String root, LockOptions options, KeyMapping keyMapping) {
        this(client, root, options, keyMapping, LockObservations.NONE);
    }

    BatonLockRegistry(
            BatonClient client,
            String root,
            LockOptions options,
            KeyMapping keyMapping,
            LockObservations observations) {
        // These locks may be acquired in a transaction, because they are released only after it.
        this.client = RecipeContext.withoutLockCheck(client);
        this.options = options;
        this.observations = observations;
        this.root = root;
        this.keyMapping = keyMapping;
        Mutex.on(client, pathOfKey("probe"));
    }

    /**
     * Returns the lock for a key, without contacting a server.
     *
     * @param lockKey the key, whose {@code toString()} identifies the lock and must not be empty
     * @throws IllegalArgumentException if the key does not map to a valid path
     */
    @Override
    public FencedRegistryLock obtain(Object lockKey) {
        removeCollected();
        String path = pathOfKey(lockKey);
        while (true) {
            // The garbage collector can clear a reference at any time, even a new one, so only get() decides.
            LockReference reference = locks.computeIfAbsent(path, this::newLock);
            RegistryLock lock = reference.get();
            if (lock != null) {
                return lock;
            }
            locks.remove(path, reference);
        }
    }

    private LockReference newLock(String path) {
        return new LockReference(
                path, new RegistryLock(Mutex.on(client, path, options), client, observations, active), collected);
    }

    private void removeCollected() {
        while (collected.poll() instanceof LockReference reference) {
            locks.remove(reference.path, reference); // keeps a newer lock for the same path
        }
    }

    /** Returns the path of the znode whose children are the participants of a key's lock. */
    public String pathOfKey(Object lockKey) {
        return keyMapping.pathOf(root, lockKey.toString());
    }

    /**
     * Removes the entries of locks that are no longer referenced, regardless of their age. The registry also does this
     * automatically, so applications need not call this method.
     */
    @Override
    public void expireUnusedOlderThan(long age) {
        removeCollected();
    }

    /** Returns the locks that threads hold or wait for, which the actuator endpoint shows if this registry is a bean. */
    @InternalApi
    @Override
    public Stream<ActiveLock> recipes() {
        return active.all();
    }
}
