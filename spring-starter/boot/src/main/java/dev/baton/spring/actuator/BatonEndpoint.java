package dev.baton.spring.actuator;

import dev.baton.client.BatonClient;
import dev.baton.client.ConnectionDiagnostics;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobStatus;
import dev.baton.spring.config.ConfigRefusals;
import dev.baton.spring.job.BatonJobRegistry;
import dev.baton.spring.lock.ActiveLock;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.spring.recipes.RecipeSource;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Actuator endpoint that shows the locks, elections and jobs of this instance. Job state is read from the servers, with
 * a timeout of one second for all jobs together. Everything else is local state.
 *
 * <p>The endpoint is read-only by default. {@code management.endpoint.baton.access=unrestricted} enables the operations
 * on jobs, queues and tasks. A bad request gets a 400 with its {@code error}. Finding and listing tasks count as such operations, because keys and payloads name customers.
 */
@Endpoint(id = "baton", defaultAccess = Access.READ_ONLY)
public final class BatonEndpoint {
    private static final long REPLY_SECONDS_MAX = 1;

    private final Map<String, BatonClient> clients;
    private final ObjectProvider<RecipeSource> recipes;
    private final ObjectProvider<QueueTemplate> queues;
    private final @Nullable ConfigRefusals refusals;

    /**
     * Creates the endpoint.
     *
     * @param clients the clients by bean name
     * @param refusals the refused configuration changes; null if the import is disabled
     */
    public BatonEndpoint(
            Map<String, BatonClient> clients,
            ObjectProvider<RecipeSource> recipes,
            ObjectProvider<QueueTemplate> queues,
            @Nullable ConfigRefusals refusals) {
        this.clients = Map.copyOf(clients);
        this.recipes = recipes;
        this.queues = queues;
        this.refusals = refusals;
    }

    /** Returns the state as nested maps, for JSON. */
    @ReadOperation
    @RegisterReflectionForBinding({JobRun.class, ConnectionDiagnostics.Entry.class})
    public Map<String, Object> state() {
        Map<String, Object> state = new LinkedHashMap<>();
        Map<String, Object> connections = new LinkedHashMap<>();
        clients.forEach((name, client) -> connections.put(name, connection(client)));
        state.put("clients", connections);
        state.put(
                "locks",
                running(ActiveLock.class)
                        .sorted(Comparator.comparing(ActiveLock::since))
                        .map(BatonEndpoint::lock)
                        .toList());
        state.put("leaderships", all(LeaderLatch.class, BatonEndpoint::leadership));
        state.put("jobs", jobs());
        state.put("consumers", all(WorkQueueConsumer.class, BatonEndpoint::consumer));
        state.put("registrations", all(ServiceRegistration.class, BatonEndpoint::registration));
        state.put(
                "configRefusals",
                refusals == null
                        ? List.of()
                        : refusals.latest().stream().map(BatonEndpoint::refusal).toList());
        return state;
    }

    /**
     * Triggers, cancels, pauses or resumes a job across all instances, for example {@code POST
     * /actuator/baton/jobs/clean-up/run}.
     *
     * @param kind {@code jobs}
     * @param name the name of the job
     * @param action {@code run}, {@code cancel}, {@code pause} or {@code resume}
     * @return the state of the job. For {@code run} and {@code cancel}, only {@code accepted}, which is false if the
     *     call changed nothing
     */
    @WriteOperation
    @RegisterReflectionForBinding(JobRun.class)
    public Object operate(@Selector String kind, @Selector String name, @Selector String action) {
        if (!kind.equals("jobs")) {
            return badRequest("unknown kind '" + kind + "'; expected jobs. For tasks and queues, post to KIND/ACTION");
        }
        JobControl job;
        try {
            job = new BatonJobRegistry(recipes).get(name);
        } catch (IllegalArgumentException e) {
            return badRequest(String.valueOf(e.getMessage()));
        }
        return switch (action) {
            case "run" -> Map.of("path", job.path(), "accepted", job.runNow());
            case "cancel" -> Map.of("path", job.path(), "accepted", job.cancel());
            case "pause" -> describe(job.pause());
            case "resume" -> describe(job.resume());
            default -> badRequest("unknown action '" + action + "'; expected run, cancel, pause or resume");
        };
    }

    /**
     * Does the same as {@link #operate} for {@code POST /actuator/baton/jobs}, with the name and the action in the body.
     * Web servers and Spring Security refuse some names in a URL, such as those with a backslash or a semicolon. And
     * unlike the other operation, this one requires JSON, so a form on another site cannot call it.
     */
    @WriteOperation
    public Object operateOnJob(@Selector String kind, String name, String action) {
        return operate(kind, name, action);
    }

    /**
     * Returns the number of waiting tasks in each queue, for {@code GET /actuator/baton/tasks}.
     *
     * @param kind {@code tasks}
     */
    @ReadOperation
    public Object count(@Selector String kind) {
        return kind.equals("tasks")
                ? withQueues(operations -> Map.of("tasks", operations.queues().countTasks()))
                : badRequest("unknown kind '" + kind + "'; expected tasks");
    }

    /**
     * Acts on a queue or on its tasks, for example {@code POST /actuator/baton/tasks/find}. The other parameters come in
     * the body, because a queue's name and a key can contain slashes, and a key does not belong in an access log.
     *
     * @param kind {@code tasks} or {@code queues}
     */
    @WriteOperation
    @SuppressWarnings("deprecation") // Spring Boot 3 knows no other annotation for an optional parameter
    public Object operateOnQueue(
            @Selector String kind,
            @Selector String action,
            @org.springframework.lang.Nullable String queue,
            @org.springframework.lang.Nullable String key,
            @org.springframework.lang.Nullable String prefix,
            @org.springframework.lang.Nullable String from,
            @org.springframework.lang.Nullable String until,
            @org.springframework.lang.Nullable String after,
            @org.springframework.lang.Nullable Integer limit,
            @org.springframework.lang.Nullable String payload,
            @org.springframework.lang.Nullable String dueAt,
            @org.springframework.lang.Nullable String version) {
        var request =
                new QueueOperations.Request(queue, key, prefix, from, until, after, limit, payload, dueAt, version);
        return withQueues(operations -> switch (kind) {
            case "tasks" -> operations.onTasks(action, request);
            case "queues" -> operations.onQueue(action, request);
            default -> badRequest("unknown kind '" + kind + "'; expected tasks or queues");
        });
    }

    private Object withQueues(Function<QueueOperations, Object> operation) {
        List<String> consumed = all(WorkQueueConsumer.class, WorkQueueConsumer::path);
        try {
            return operation.apply(new QueueOperations(queues.getObject(), consumed));
        } catch (IllegalArgumentException | IllegalStateException e) {
            return badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** By default, Spring Boot would leave the message of an exception out of the response. */
    private static WebEndpointResponse<Map<String, String>> badRequest(String message) {
        return new WebEndpointResponse<>(Map.of("error", message), WebEndpointResponse.STATUS_BAD_REQUEST);
    }

    private <T, R> List<R> all(Class<T> type, Function<T, R> description) {
        return running(type).map(description).toList();
    }

    private <T> Stream<T> running(Class<T> type) {
        return recipes.stream()
                .flatMap(RecipeSource::recipes)
                .distinct() // sources can be nested, so a recipe may appear twice
                .filter(type::isInstance)
                .map(type::cast);
    }

    private static Map<String, Object> connection(BatonClient client) {
        Map<String, Object> connection =
                new LinkedHashMap<>(ConnectionReport.of(client).details());
        connection.put("remainingLease", client.remainingLease().toString());
        connection.put("history", client.diagnostics().timeline());
        return connection;
    }

    private static Map<String, Object> lock(ActiveLock lock) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", lock.path());
        description.put(
                "state",
                lock.handle() == null ? "WAITING" : lock.handle().state().name());
        description.put("since", lock.since().toString());
        description.put("thread", lock.thread());
        addLease(description, lock.handle());
        return description;
    }

    private static void addLease(Map<String, Object> description, @Nullable FencedLease lease) {
        if (lease != null) {
            // A string, because JavaScript would round a token above 2^53.
            description.put("fencingToken", Long.toString(lease.fencingToken()));
            description.put("remainingLease", lease.remainingLease().toString());
        }
    }

    private static Map<String, Object> leadership(LeaderLatch latch) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", latch.path());
        description.put("leader", latch.isLeader());
        addLease(description, latch.leadership().orElse(null));
        return description;
    }

    private static Map<String, Object> consumer(WorkQueueConsumer consumer) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", consumer.path());
        description.put("concurrency", consumer.concurrency());
        description.put(
                "items",
                consumer.activeItems().stream().map(BatonEndpoint::item).toList());
        return description;
    }

    private static Map<String, Object> item(WorkItem<?> item) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("id", item.id());
        description.put("attempt", item.attempt());
        addLease(description, item);
        return description;
    }

    private static Map<String, Object> registration(ServiceRegistration registration) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", registration.path());
        description.put("registered", registration.isRegistered());
        registration.refusal().ifPresent(reason -> description.put("refusal", reason.toString()));
        description.put("instance", registration.instance().toString());
        return description;
    }

    private static Map<String, Object> refusal(ConfigRefusals.Refusal refusal) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", refusal.path());
        description.put("reason", refusal.reason());
        description.put("time", refusal.time().toString());
        description.put("resolved", refusal.resolved());
        return description;
    }

    /** Sends all requests before it waits for any, so that an outage delays the response only once. */
    private List<Map<String, Object>> jobs() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(REPLY_SECONDS_MAX);
        return all(JobControl.class, job -> Map.entry(job.path(), job.statusAsync())).stream()
                .map(request -> job(request.getKey(), request.getValue(), deadline))
                .toList();
    }

    private static Map<String, Object> job(String path, CompletableFuture<JobStatus> status, long deadline) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", path);
        try {
            description.putAll(
                    describe(RecipeContext.awaited(status).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)));
        } catch (ExecutionException | TimeoutException e) {
            description.put("lastRun", "unknown: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return description;
    }

    private static Map<String, Object> describe(JobStatus job) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", job.path());
        description.put("schedule", job.schedule());
        description.put("paused", job.paused());
        description.put("runRequested", job.runRequested());
        job.nextRun().ifPresent(time -> description.put("nextRun", time.toString()));
        job.nextAttempt().ifPresent(time -> description.put("nextAttempt", time.toString()));
        job.running().ifPresent(run -> {
            description.put("runningOn", run.instance());
            description.put("runningSince", run.started().toString());
        });
        job.lastRun().ifPresent(run -> description.put("lastRun", run));
        job.lastSuccess()
                .ifPresent(run -> description.put("lastSuccess", run.ended().toString()));
        description.put("overdue", job.overdue(Instant.now()).toString());
        return description;
    }
}
