package dev.baton.cli;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Sends a request for each of many elements, without waiting for the reply to the one before. */
public final class Pipeline {
    /** The maximum number of requests that have been sent and whose replies have not been handled. */
    public static final int WINDOW = 200;

    /** The reply to one request. */
    @FunctionalInterface
    public interface Reply<T> {
        /** Waits for the result, or throws the exception that the blocking version of the request would throw. */
        T get() throws InterruptedException;
    }

    /** Receives the replies on the calling thread, in the order of the elements. */
    @FunctionalInterface
    public interface Handler<E, T> {
        void handle(E element, Reply<T> reply) throws InterruptedException;
    }

    private record Sent<E, T>(E element, CompletableFuture<T> reply) {}

    private Pipeline() {}

    /** Sends the requests in order. If the handler throws, it sends no more, but those in the window may take effect. */
    public static <E, T> void forEach(
            Iterable<E> elements, Function<E, CompletableFuture<T>> request, Handler<E, T> handler)
            throws InterruptedException {
        Queue<Sent<E, T>> window = new ArrayDeque<>();
        Iterator<E> unsent = elements.iterator();
        while (unsent.hasNext() || !window.isEmpty()) {
            while (unsent.hasNext() && window.size() < WINDOW) {
                E element = unsent.next();
                // Composing turns an exception for an invalid element into its reply.
                window.add(new Sent<>(
                        element, CompletableFuture.completedFuture(element).thenCompose(request)));
            }
            Sent<E, T> oldest = window.remove();
            handler.handle(oldest.element(), () -> await(oldest.reply()));
        }
    }

    /** Waits like {@link Reply#get}. */
    public static <T> T await(CompletableFuture<T> reply) throws InterruptedException {
        try {
            return reply.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        }
    }
}
