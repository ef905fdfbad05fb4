package dev.baton.spring.lock;

import dev.baton.data.InternalApi;
import dev.baton.recipes.lock.LockHandle;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A lock that a thread of this application holds or is waiting for, as shown to operators. It covers the locks of
 * {@code @ClusterLock} and of the {@code LockRegistry}.
 *
 * @param path the path of the lock
 * @param thread the name of the thread that acquired the lock or waits for it
 * @param since when the thread acquired the lock or started waiting for it
 * @param handle the handle, or null while the thread waits
 */
@InternalApi
public record ActiveLock(
        String path, String thread, Instant since, @Nullable LockHandle handle) {}
