package dev.baton.recipes.lock;

import dev.baton.client.internal.recipe.RecipeContext;
import java.util.List;
import java.util.Objects;

/** The handle of a {@link MultiLock}. */
final class MultiHandle extends CompositeHandle implements MultiLockHandle {
    /** The path of the lock of each part. */
    private final List<String> lockPaths;

    MultiHandle(List<String> lockPaths, RecipeContext context, List<LockHandle> parts) {
        super(String.join(",", lockPaths), context, parts);
        this.lockPaths = lockPaths;
    }

    @Override
    public long fencingToken(String path) {
        int index = lockPaths.indexOf(Objects.requireNonNull(path, "lockPath"));
        if (index < 0) {
            throw new IllegalArgumentException(path + " is not part of the multi-lock " + lockPaths);
        }
        if (index != lockPaths.lastIndexOf(path)) {
            throw new IllegalArgumentException("several parts have the path " + path
                    + " in different namespaces; get their tokens from exclusiveHolds()");
        }
        return parts.get(index).fencingToken();
    }

    @Override
    public <T, E extends Exception> T run(MultiLockedTask<T, E> task) throws E, InterruptedException {
        Objects.requireNonNull(task, "task");
        MultiLockContext locks = new MultiLockContext(this);
        return locks.<T, E>supervise(() -> task.run(locks));
    }
}
