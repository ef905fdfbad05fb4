package dev.baton.samples.shop;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

/** An instance of a service, in a separate process. */
final class Instance implements AutoCloseable {
    /** A timeout that is long enough for a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(4);

    private static final Pattern PORT = Pattern.compile("Tomcat started on port (\\d+)");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String name;
    private final ComposeService service;
    private final Path log;
    private final HttpClient http = HttpClient.newHttpClient();
    private JavaProcess process;
    private int port;

    /** The HTTP status and the body of a response. */
    record Answer(int status, String body) {
        JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(body, e);
            }
        }
    }

    Instance(String name, ComposeService service, Path folder) {
        this.name = name;
        this.service = service;
        this.log = folder.resolve(name + ".log");
    }

    /** Starts the process and returns immediately. */
    Instance start() {
        Map<String, String> environment = new HashMap<>(service.environment());
        environment.put("SERVER_PORT", "0");
        process = JavaProcess.start(log, environment, service.arguments());
        return this;
    }

    /** Waits until others can call the instance. */
    void awaitReady() {
        await(name + " has a port").atMost(PATIENCE).until(() -> {
            if (!process.isAlive()) {
                throw new IllegalStateException(name + " died at its start:\n" + process.output());
            }
            return PORT.matcher(process.output()).find();
        });
        Matcher found = PORT.matcher(process.output());
        port = found.find() ? Integer.parseInt(found.group(1)) : 0;
        awaitHealth("/actuator/health", "UP");
        await(name + " is registered")
                .atMost(PATIENCE)
                .until(() ->
                        state().path("registrations").path(0).path("registered").asBoolean());
    }

    void awaitHealth(String path, String status) {
        await(name + " " + path + " is " + status)
                .atMost(PATIENCE)
                .until(() -> status.equals(get(path).json().path("status").asText()));
    }

    /** Returns the instance's report of what it holds and what it is running. */
    JsonNode state() {
        return get("/actuator/baton").json();
    }

    boolean holds(String lock) {
        return StreamSupport.stream(state().path("locks").spliterator(), false)
                .anyMatch(one -> one.path("path").asText().equals("/locks/" + lock)
                        && one.path("state").asText().equals("HELD"));
    }

    /** Returns whether a listener is working on a queue item. */
    boolean processes(String item) {
        return state().path("consumers").findValues("items").toString().contains(item);
    }

    boolean leads() {
        return state().path("leaderships").path(0).path("leader").asBoolean();
    }

    Answer get(String path) {
        return send("GET", path)
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    CompletableFuture<Answer> post(String path) {
        return send("POST", path);
    }

    private CompletableFuture<Answer> send(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Answer(response.statusCode(), response.body()));
    }

    int port() {
        return port;
    }

    JavaProcess process() {
        return process;
    }

    /** Kills the process if it is still running. */
    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
