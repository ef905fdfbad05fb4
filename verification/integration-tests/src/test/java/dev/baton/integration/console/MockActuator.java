package dev.baton.integration.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.baton.server.admin.contract.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Answers like the Actuator endpoint of an application with tasks in the queue {@code orders}. */
final class MockActuator implements AutoCloseable {
    /** The payloads by key. Neither may need escaping in JSON. */
    final NavigableMap<String, String> tasks = new ConcurrentSkipListMap<>();

    /** Each change, as its action and its key. */
    final List<String> changes = new CopyOnWriteArrayList<>();

    /** The Authorization headers of all requests. */
    final Set<String> logins = ConcurrentHashMap.newKeySet();

    volatile int statusOfGet = 200;
    volatile int statusOfPost = 200;

    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

    MockActuator() throws IOException {
        server.createContext("/actuator/baton/tasks", this::serve);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/actuator/baton";
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            logins.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            boolean isGet = exchange.getRequestMethod().equals("GET");
            String action = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
            String json = isGet
                    ? "{\"tasks\":{\"orders\":" + tasks.size() + ",\"reports\":0}}"
                    : answer(action, Json.readObject(exchange.getRequestBody()));
            exchange.sendResponseHeaders(isGet ? statusOfGet : statusOfPost, 0);
            exchange.getResponseBody().write(json.getBytes(UTF_8));
        }
    }

    private String answer(String action, Map<String, Object> request) {
        String key = (String) request.get("key");
        return switch (action) {
            case "list" -> "orders".equals(request.get("queue")) ? list(request) : "{\"tasks\":[]}";
            case "find" -> tasks.containsKey(key) ? "{\"found\":true,\"task\":" + task(key) + "}" : "{\"found\":false}";
            default -> {
                boolean accepted = tasks.containsKey(key) && versionOf(key).equals(request.get("version"));
                if (accepted) {
                    tasks.remove(key);
                    changes.add(action + " " + key);
                }
                yield "{\"accepted\":" + accepted + "}";
            }
        };
    }

    private String list(Map<String, Object> request) {
        int limit = ((Number) request.get("limit")).intValue();
        List<String> keys = tasks.tailMap((String) request.getOrDefault("after", ""), false).keySet().stream()
                .filter(key -> key.startsWith((String) request.getOrDefault("prefix", "")))
                .toList();
        String next = keys.size() > limit ? ",\"next\":\"" + keys.get(limit - 1) + "\"" : "";
        return keys.stream().limit(limit).map(this::task).collect(joining(",", "{\"tasks\":[", "]" + next + "}"));
    }

    private String task(String key) {
        return "{\"key\":\"%s\",\"dueAt\":\"2100-01-15T09:00:00Z\",\"payload\":\"%s\",\"version\":\"%s\"}"
                .formatted(key, tasks.get(key), versionOf(key));
    }

    private String versionOf(String key) {
        return Integer.toHexString(tasks.get(key).hashCode());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
