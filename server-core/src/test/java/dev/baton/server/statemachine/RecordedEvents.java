package dev.baton.server.statemachine;

import dev.baton.server.monitoring.ServerEvents;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Records the events of a server as text, for example {@code quotaExceeded[/q, true]}. */
public final class RecordedEvents {
    private final List<String> texts = new ArrayList<>();
    private final ServerEvents listener = (ServerEvents) Proxy.newProxyInstance(
            ServerEvents.class.getClassLoader(), new Class<?>[] {ServerEvents.class}, (proxy, method, arguments) -> {
                texts.add(method.getName() + Arrays.toString(arguments));
                return null;
            });

    /** Records the events from one turn of the server's event loop. */
    public void take(ServerOutbox out) {
        out.events().forEach(event -> event.accept(listener));
    }

    /** Returns the recorded events, oldest first. */
    public List<String> texts() {
        return List.copyOf(texts);
    }

    /** Returns the recorded events that begin with {@code start}. */
    public List<String> startingWith(String start) {
        return texts.stream().filter(text -> text.startsWith(start)).toList();
    }
}
