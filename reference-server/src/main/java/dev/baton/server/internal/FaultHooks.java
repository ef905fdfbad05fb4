package dev.baton.server.internal;

import io.netty.channel.Channel;
import java.nio.channels.FileChannel;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The places at which a test can disturb one server. The methods of this class do nothing; a test overrides them. */
public class FaultHooks {
    /** The hooks of a server that no test disturbs. */
    public static final FaultHooks NONE = new FaultHooks();

    /** Carries the hooks to the start of a server, because the public API must not show this type. */
    private static final ThreadLocal<FaultHooks> CURRENT = new ThreadLocal<>();

    protected FaultHooks() {}

    /** Runs code that starts a server on this thread. That server uses these hooks until it ends. */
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

    /** Receives each file that the storage has opened, and returns the file that the storage uses in its place. */
    public FileChannel onFile(FileChannel file) {
        return file;
    }

    /** Receives each listening socket and each outgoing connection, before the server adds its handlers. */
    public void onChannel(Channel channel) {}

    /** Receives the event loop of a server that has loaded its data and accepts no connections yet. */
    public void onStart(Executor eventLoop) {}

    /** Reports that the server ends, or that its start has failed. The hooks must then block none of its threads. */
    public void onEnd() {}
}
