package dev.baton.spring.actuator;

import dev.baton.bindings.jdbc.TaskPage;
import dev.baton.bindings.jdbc.TaskQuery;
import dev.baton.bindings.jdbc.WaitingTask;
import dev.baton.recipes.queue.QueueStatus;
import dev.baton.recipes.queue.RetryingItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.queue.QueueTemplate;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The operations of {@link BatonEndpoint} on tasks and queues. A bad request is an {@link IllegalArgumentException}.
 *
 * @param consumed the paths of the queues that have a consumer on this instance
 */
record QueueOperations(QueueTemplate queues, List<String> consumed) {
    /** The fields of a request's body. */
    record Request(
            @Nullable String queue,
            @Nullable String key,
            @Nullable String prefix,
            @Nullable String from,
            @Nullable String until,
            @Nullable String after,
            @Nullable Integer limit,
            @Nullable String payload,
            @Nullable String dueAt,
            @Nullable String version) {
        /** Refuses the fields that an action would ignore, such as a key that is meant to narrow it. */
        void allowOnly(String... fields) {
            List<String> names =
                    List.of("key", "prefix", "from", "until", "after", "limit", "payload", "dueAt", "version");
            List<@Nullable Object> values =
                    Arrays.asList(key, prefix, from, until, after, limit, payload, dueAt, version);
            for (int i = 0; i < names.size(); i++) {
                if (values.get(i) != null && !List.of(fields).contains(names.get(i))) {
                    throw new IllegalArgumentException("this action takes no " + names.get(i) + ", but only queue"
                            + (fields.length == 0 ? "" : ", " + String.join(", ", fields)));
                }
            }
        }
    }

    Map<String, Object> onTasks(String action, Request request) {
        String queue = required("queue", request.queue());
        switch (action) {
            case "list" -> request.allowOnly("prefix", "from", "until", "after", "limit");
            case "schedule-if-absent" -> request.allowOnly("key", "payload", "dueAt");
            case "run", "cancel" -> request.allowOnly("key", "version");
            default -> request.allowOnly("key");
        }
        return switch (action) {
            case "find" ->
                queues.findTask(queue, required("key", request.key()), byte[].class)
                        .map(task -> Map.<String, Object>of("found", true, "task", describe(task)))
                        .orElse(Map.of("found", false));
            case "list" -> describe(queues.listTasks(queue, queryOf(request), byte[].class));
            case "run", "cancel" ->
                accepted(runOrCancel(action.equals("run"), queue, required("key", request.key()), request.version()));
            case "schedule-if-absent" ->
                accepted(queues.forOperators()
                        .scheduleIfAbsent(
                                queue,
                                required("key", request.key()),
                                required("payload", request.payload()),
                                timeOf("dueAt", required("dueAt", request.dueAt()))));
            default ->
                throw new IllegalArgumentException(
                        "unknown action '" + action + "'; expected find, list, run, cancel or schedule-if-absent");
        };
    }

    /** With a version, spares a task that has taken the key since the operator saw it. */
    private boolean runOrCancel(boolean run, String queue, String key, @Nullable String version) {
        QueueTemplate tasks = queues.forOperators();
        if (version == null) {
            return run ? tasks.runNow(queue, key) : tasks.cancel(queue, key);
        }
        // The lookup only turns the checksum back into values. The statement that makes the change compares those.
        return tasks.findTask(queue, key, byte[].class)
                .filter(task -> versionOf(task).equals(version))
                .map(task -> run ? tasks.runIfUnchanged(queue, task) : tasks.cancelIfUnchanged(queue, task))
                .orElse(false);
    }

    /** Returns a checksum of a task's due time and payload. */
    private static String versionOf(WaitingTask<byte[]> task) {
        String content = task.dueAt() + " " + Base64.getEncoder().encodeToString(task.payload());
        return UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8)).toString();
    }

    Map<String, Object> onQueue(String action, Request request) {
        request.allowOnly();
        WorkQueue<byte[]> queue = queues.queueWithoutMeters(required("queue", request.queue()));
        QueueStatus status = queue.status();
        requireInUse(status);
        return switch (action) {
            case "status" -> describe(status);
            case "pause" -> accepted(queue.pause());
            case "resume" -> accepted(queue.resume());
            case "retry-now" -> Map.of("count", queue.retryNow());
            case "retrying" ->
                Map.of(
                        "items",
                        queue.retryingItems().stream()
                                .map(QueueOperations::describe)
                                .toList());
            default ->
                throw new IllegalArgumentException(
                        "unknown action '" + action + "'; expected status, pause, resume, retrying or retry-now");
        };
    }

    /** With a mistyped name, a queue would look healthy, and a pause would succeed while the real one keeps running. */
    private void requireInUse(QueueStatus status) {
        if (!consumed.contains(status.path())
                && !status.paused()
                && status.depth() + status.idleConsumers() + status.deadLetters() == 0) {
            throw new IllegalArgumentException("the queue " + status.path()
                    + " has neither items nor consumers; this instance consumes " + consumed);
        }
    }

    private static TaskQuery queryOf(Request request) {
        String from = request.from();
        String until = request.until();
        if (request.prefix() != null && (from != null || until != null)) {
            throw new IllegalArgumentException("list either by prefix, or by due time with from and until");
        }
        TaskQuery query = request.prefix() != null
                ? TaskQuery.byKeyPrefix(request.prefix())
                : TaskQuery.dueBetween(
                        from == null ? Instant.MIN : timeOf("from", from),
                        until == null ? Instant.MAX : timeOf("until", until));
        query = request.limit() == null ? query : query.withLimit(request.limit());
        return request.after() == null ? query : query.after(request.after());
    }

    private static String required(String field, @Nullable String value) {
        if (value == null) {
            throw new IllegalArgumentException("the request has no " + field);
        }
        return value;
    }

    private static Instant timeOf(String field, String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "invalid " + field + " '" + text + "': expected a time such as 2030-01-31T09:00:00Z", e);
        }
    }

    private static Map<String, Object> accepted(boolean changed) {
        return Map.of("accepted", changed);
    }

    private static Map<String, Object> describe(TaskPage<byte[]> page) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put(
                "tasks", page.tasks().stream().map(QueueOperations::describe).toList());
        page.next().ifPresent(cursor -> description.put("next", cursor));
        return description;
    }

    private static Map<String, Object> describe(WaitingTask<byte[]> task) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("key", task.key());
        description.put("dueAt", task.dueAt().toString());
        addPayload(description, task.payload());
        description.put("version", versionOf(task));
        return description;
    }

    private static Map<String, Object> describe(RetryingItem<byte[]> item) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("id", item.id());
        item.key().ifPresent(key -> description.put("key", key));
        description.put("attempts", item.attempts());
        description.put("failingSince", item.failingSince().toString());
        item.nextAttempt().ifPresent(time -> description.put("nextAttempt", time.toString()));
        description.put("lastError", item.lastError());
        description.put("stackTrace", item.stackTrace());
        description.put("instance", item.instance());
        return description;
    }

    private static void addPayload(Map<String, Object> description, byte[] payload) {
        String text = new String(payload, StandardCharsets.UTF_8);
        if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), payload)) {
            description.put("payload", text);
        } else {
            description.put("payloadBase64", Base64.getEncoder().encodeToString(payload));
        }
    }

    private static Map<String, Object> describe(QueueStatus status) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", status.path());
        description.put("paused", status.paused());
        description.put("depth", status.depth());
        description.put("claimed", status.claimed());
        description.put("delayed", status.delayed());
        description.put("deadLetters", status.deadLetters());
        status.oldest().ifPresent(time -> description.put("oldest", time.toString()));
        status.failingSince().ifPresent(time -> description.put("failingSince", time.toString()));
        return description;
    }
}
