package dev.baton.recipes.lock;

import java.util.List;

/** The handle of several permits of one semaphore. */
final class PermitsHandle extends CompositeHandle implements LockHandle {
    private final NodeHandle newest;

    PermitsHandle(List<NodeHandle> permits) {
        super(permits.get(0).lockPath, permits.get(0).context, permits);
        newest = permits.get(permits.size() - 1);
    }

    /**
     * Returns the largest token. It is valid for all permits, since no other holder's znode is created between them.
     */
    @Override
    public long fencingToken() {
        return parts.stream().mapToLong(LockHandle::fencingToken).max().orElseThrow();
    }

    @Override
    public String participantPath() {
        return newest.participantPath();
    }

    @Override
    public long sessionId() {
        return newest.sessionId();
    }

    @Override
    public <T, E extends Exception> T run(LockedTask<T, E> task) throws E, InterruptedException {
        return LockContext.run(this, task);
    }
}
