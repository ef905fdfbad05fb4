package dev.baton.spring.annotation;

import java.util.concurrent.atomic.AtomicInteger;

/** A reference count that starts at one, for the creator, and frees the resource when it reaches zero. Thread-safe. */
final class UseCount {
    private final AtomicInteger users = new AtomicInteger(1);
    private final Runnable free;

    UseCount(Runnable free) {
        this.free = free;
    }

    /** Increments the reference count. Returns false if the resource has already been freed. */
    boolean retain() {
        return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            free.run();
        }
    }
}
