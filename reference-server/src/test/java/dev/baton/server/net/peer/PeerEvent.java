package dev.baton.server.net.peer;

import dev.baton.server.statemachine.PeerListener;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A call to a {@link PeerListener}, represented as a value that a test can compare. */
record PeerEvent(String method, List<Object> arguments) {
    /** Returns the call that the given function makes on a listener. */
    static PeerEvent event(Consumer<PeerListener> call) {
        List<PeerEvent> calls = new ArrayList<>();
        call.accept((PeerListener) Proxy.newProxyInstance(
                PeerListener.class.getClassLoader(), new Class<?>[] {PeerListener.class}, (proxy, method, given) -> {
                    calls.add(new PeerEvent(method.getName(), List.of(given)));
                    return null;
                }));
        return calls.get(0);
    }

    boolean is(String name) {
        return method.equals(name);
    }

    /** Returns the argument after the peer: a message, a reason, or the type of a connection. */
    Object detail() {
        return arguments.get(1);
    }
}
