package dev.baton.recipes;

import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.wire.op.OpCode;
import java.util.concurrent.CompletableFuture;

/** Holds back all replies to a client, starting with the first request of a given type. */
public final class ReplyBlackhole implements RequestListener {
    private final FaultProxy link;
    private final OpCode request;
    private final String node;

    /** Completes when the client sends the request that starts the holding back of replies. */
    public final CompletableFuture<Void> begun = new CompletableFuture<>();

    private boolean due = true; // guarded by this

    /**
     * Creates a listener that waits for the given type of request.
     *
     * @param node the path of the request, or null for any path
     */
    public ReplyBlackhole(FaultProxy link, OpCode request, String node) {
        this.link = link;
        this.request = request;
        this.node = node;
    }

    @Override
    public void onEnd(String operation, String path, long elapsedNanos, BatonException error) {
        // Only the start of a request matters to this listener.
    }

    /** Resumes delivering replies, and stops holding them back. */
    public synchronized void end() {
        due = false;
        link.heal();
    }

    @Override
    public synchronized Pending onStart(String operation, String path) {
        if (due && operation.equals(request.spec().userName()) && (node == null || node.equals(path))) {
            due = false;
            link.hold(Direction.TO_CLIENT);
            begun.complete(null);
        }
        return null;
    }
}
