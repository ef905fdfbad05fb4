package dev.baton.spring.intercept;

import java.util.concurrent.atomic.AtomicInteger;

/** A reference count that starts at one, for the creator, and frees the resource when it reaches zero. Thread-safe. */
public final class UseCount {
    private final AtomicInteger users = new AtomicInteger(1);
    private final Runnable free;

    public UseCount(Runnable free) {
        this.free = free;
    }

    /** Increments the reference count. Returns false if the resource has already been freed. */
    public boolean retain() {
        return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    public void release() {
        if (users.decrementAndGet() == 0) {
            free.run();
        }
    }
}
