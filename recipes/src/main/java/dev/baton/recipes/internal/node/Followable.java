package dev.baton.recipes.internal.node;

import dev.baton.client.event.ListenerRegistration;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A public object whose states other code of the library can follow without the callback thread.
 *
 * @param <S> the type of the state
 */
public interface Followable<S> {
    /**
     * Adds a listener that is fast, never blocks and runs no code of the user. It receives the current state first, and
     * runs on any thread, one call at a time.
     */
    ListenerRegistration follow(Consumer<S> listener);

    /** Returns the callbacks of the recipe that the object belongs to. */
    Callbacks callbacks();

    /** Returns the callbacks of an object, which can also be an implementation of the application. */
    static Callbacks callbacksOf(Object subject) {
        return subject instanceof Followable<?> own ? own.callbacks() : Callbacks.withoutClient();
    }

    /**
     * Follows an object, which can also be an implementation of the application, for example for tests.
     *
     * @param addListener the public method of the object, for an implementation of the application
     */
    @SuppressWarnings("unchecked") // an object has one type of state
    static <S> ListenerRegistration follow(
            Object subject, Consumer<S> listener, Function<Consumer<S>, ListenerRegistration> addListener) {
        return subject instanceof Followable<?> own
                ? ((Followable<S>) own).follow(listener)
                : addListener.apply(listener);
    }
}
