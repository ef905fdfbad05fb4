package dev.baton.spring.metrics;

import dev.baton.client.ClientOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import org.jspecify.annotations.Nullable;

/** Forwards request events to two listeners, since the client accepts only one. */
record RequestListeners(RequestListener first, RequestListener second) implements RequestListener {
    /** Adds a listener to the options, keeping any existing one. */
    static ClientOptions add(ClientOptions options, RequestListener listener) {
        RequestListener before = options.requestListener();
        return options.withRequestListener(before == null ? listener : new RequestListeners(before, listener));
    }

    @Override
    public void onEnd(String operation, @Nullable String path, long elapsedNanos, @Nullable BatonException error) {
        first.onEnd(operation, path, elapsedNanos, error);
        second.onEnd(operation, path, elapsedNanos, error);
    }

    @Override
    public @Nullable Pending onStart(String operation, @Nullable String path) {
        Pending one = first.onStart(operation, path);
        Pending other = second.onStart(operation, path);
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return error -> {
            other.onEnd(error);
            one.onEnd(error);
        };
    }
}
