package dev.baton.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.event.ListenerRegistration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ListenersTest {
    private final Listeners<Integer> listeners = new Listeners<>();
    private final Queue<Runnable> callbacks = new ArrayDeque<>();
    private final List<String> received = new ArrayList<>();

    private ListenerRegistration listen(String name) {
        return listeners.add(callbacks::add, event -> received.add(name + " " + event));
    }

    private void runCallbacks() {
        while (!callbacks.isEmpty()) {
            callbacks.remove().run();
        }
    }

    @Test
    void aNewListenerReceivesTheLatestEventFirst() {
        listeners.publish(0);
        listen("first");
        listeners.publish(1);
        listen("second");
        listeners.publish(2);
        runCallbacks();
        assertThat(received).containsExactly("first 0", "first 1", "second 1", "first 2", "second 2");
    }

    @Test
    void aListenerThatIsClosedBeforeTheFirstDeliveryReceivesNothing() {
        listeners.publish(0);
        listen("closed").close();
        listeners.publish(1);
        runCallbacks();
        assertThat(received).isEmpty();
    }

    @Test
    void aListenerThatIsClosedDuringADeliveryReceivesNothingMore() {
        List<ListenerRegistration> later = new ArrayList<>();
        listeners.add(callbacks::add, event -> later.get(0).close());
        later.add(listen("closed"));
        listeners.publish(1);
        runCallbacks();
        assertThat(received).isEmpty();
    }

    @Test
    void aListenerCanAddAnotherOne() {
        listeners.add(callbacks::add, event -> {
            received.add("outer " + event);
            if (event == 1) {
                listen("inner");
            }
        });
        listeners.publish(1);
        runCallbacks();
        listeners.publish(2);
        runCallbacks();
        assertThat(received).containsExactly("outer 1", "inner 1", "outer 2", "inner 2");
    }
}
