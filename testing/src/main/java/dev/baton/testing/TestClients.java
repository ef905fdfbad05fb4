package dev.baton.testing;

import dev.baton.client.BatonClient;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The clients that were injected into one test or class. JUnit's store closes them. Thread-safe. */
final class TestClients implements StoredResource {
    private final Map<String, BatonClient> clients = new ConcurrentSkipListMap<>();

    /** Adds a client. The name is used for its file in the failure report. */
    synchronized void add(String name, BatonClient client) {
        String unique = name;
        for (int i = 2; clients.putIfAbsent(unique, client) != null; i++) {
            unique = name + "-" + i;
        }
    }

    /** Returns each client's events, keyed by client name. */
    Map<String, String> diagnostics() {
        Map<String, String> texts = new ConcurrentSkipListMap<>();
        clients.forEach((name, client) -> texts.put(name, client.diagnostics().toString()));
        return texts;
    }

    @Override
    public void close() {
        clients.values().forEach(BatonClient::close);
    }
}
