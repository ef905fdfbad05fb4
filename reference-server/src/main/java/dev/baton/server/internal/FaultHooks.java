package dev.baton.server.internal;

import io.netty.channel.Channel;
import java.nio.channels.FileChannel;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Hooks through which a test can inject faults into one server. They do nothing unless overridden. */
public class FaultHooks {
    /** Hooks that inject no faults. */
    public static final FaultHooks NONE = new FaultHooks();

    /** Passes the hooks to a starting server, because the public API must not expose this type. */
    private static final ThreadLocal<FaultHooks> CURRENT = new ThreadLocal<>();

    protected FaultHooks() {}

    /** Runs code that starts a server on this thread. That server uses these hooks until it stops. */
    public final <T> T install(Supplier<T> start) {
        CURRENT.set(this);
        try {
            return start.get();
        } finally {
            CURRENT.remove();
        }
    }

    /** Returns the hooks for a server that starts on this thread. */
    public static FaultHooks current() {
        FaultHooks installed = CURRENT.get();
        return installed == null ? NONE : installed;
    }

    /** Called with each file that the storage opens. Returns the file that the storage should use instead. */
    public FileChannel onFile(FileChannel file) {
        return file;
    }

    /** Called with each listening socket and each outgoing connection, before the server adds its handlers. */
    public void onChannel(Channel channel) {}

    /** Called with the server's event loop once it has loaded its data, before it accepts connections. */
    public void onStart(Executor eventLoop) {}

    /** Called when the server stops or fails to start. From then on, the hooks must not block any of its threads. */
    public void onEnd() {}
}
