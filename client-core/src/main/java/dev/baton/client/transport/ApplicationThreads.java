package dev.baton.client.transport;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads of one application, which is identified by its context class loader. Thread-safe.
 *
 * <p>Several applications can share Baton's jars, as in an application server. They do not share any thread that runs
 * user code, because such code leaves values in thread-locals. The next application would see those values, and they
 * would prevent their own application from being unloaded.
 */
public final class ApplicationThreads {
    // guarded by the class
    private static final Map<@Nullable ClassLoader, ApplicationThreads> BY_LOADER = new WeakHashMap<>();

    /**
     * A weak reference, so that a closed client does not pin the class loader. While a client is open, its event loop
     * keeps the loader alive.
     */
    private final WeakReference<ClassLoader> loader;

    private final CallbackThreadPool workers = new CallbackThreadPool(this);

    private ApplicationThreads(@Nullable ClassLoader loader) {
        this.loader = new WeakReference<>(loader);
    }

    /** Returns the threads of the application that the calling thread belongs to. */
    public static synchronized ApplicationThreads current() {
        return BY_LOADER.computeIfAbsent(Thread.currentThread().getContextClassLoader(), ApplicationThreads::new);
    }

    /** Returns the application's class loader, or null if it has none or has been unloaded. */
    public @Nullable ClassLoader loader() {
        return loader.get();
    }

    CallbackThreadPool workers() {
        return workers;
    }

    /** Creates a daemon thread that runs with the application's class loader and inherits nothing from the caller. */
    Thread newThread(String name, Runnable task) {
        Thread thread = newDetachedThread(name, clearingLoader(task));
        thread.setContextClassLoader(loader.get());
        return thread;
    }

    /** Like {@link #newThread}, for a virtual thread. */
    public Thread newVirtualThread(String name, Runnable task) {
        Thread thread = Thread.ofVirtual()
                .name(name)
                .inheritInheritableThreadLocals(false)
                .unstarted(clearingLoader(task));
        thread.setContextClassLoader(loader.get());
        return thread;
    }

    /**
     * Wraps a thread's task so that it clears the context class loader on exit, because a closed client or recipe may
     * still reference the terminated thread.
     */
    static Runnable clearingLoader(Runnable task) {
        return () -> {
            try {
                task.run();
            } finally {
                Thread.currentThread().setContextClassLoader(null);
            }
        };
    }

    /** Creates a daemon thread that belongs to no application. */
    static Thread newDetachedThread(String name, Runnable task) {
        Thread thread = Thread.ofPlatform()
                .group(rootGroup())
                .name(name)
                .inheritInheritableThreadLocals(false)
                .priority(Thread.NORM_PRIORITY)
                .daemon()
                .unstarted(task);
        thread.setContextClassLoader(ApplicationThreads.class.getClassLoader());
        return thread;
    }

    /**
     * Returns the root thread group. The caller's group is unsuitable because it may belong to an application and be
     * interrupted with it.
     */
    private static ThreadGroup rootGroup() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        return group;
    }
}
