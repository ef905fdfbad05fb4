package dev.baton.spring.actuator;

import dev.baton.client.BatonClient;
import dev.baton.client.ConnectionDiagnostics;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.spring.lock.ActiveLock;
import dev.baton.spring.recipes.RecipeSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * Shows what this instance holds, waits for and runs. The endpoint reads the last run of each job from the servers, and
 * waits for each reply at most one second. Everything else needs no request.
 */
@Endpoint(id = "baton")
public final class BatonEndpoint {
    private static final long REPLY_SECONDS_MAX = 1;

    private final Map<String, BatonClient> clients;
    private final ObjectProvider<RecipeSource> recipes;

    /**
     * Creates the endpoint.
     *
     * @param clients the clients by the names of their beans
     */
    public BatonEndpoint(Map<String, BatonClient> clients, ObjectProvider<RecipeSource> recipes) {
        this.clients = Map.copyOf(clients);
        this.recipes = recipes;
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
                ActiveLock.all().stream()
                        .sorted(Comparator.comparing(ActiveLock::since))
                        .map(BatonEndpoint::lock)
                        .toList());
        state.put("leaderships", all(LeaderLatch.class, BatonEndpoint::leadership));
        state.put("jobs", all(ScheduledJob.class, BatonEndpoint::job));
        state.put("registrations", all(ServiceRegistration.class, BatonEndpoint::registration));
        return state;
    }

    private <T> List<Map<String, Object>> all(Class<T> type, Function<T, Map<String, Object>> description) {
        return recipes.stream()
                .flatMap(RecipeSource::recipes)
                .distinct() // a source can be part of another one
                .filter(type::isInstance)
                .map(type::cast)
                .map(description)
                .toList();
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
            description.put("fencingToken", lease.fencingToken());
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

    private static Map<String, Object> registration(ServiceRegistration registration) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", registration.path());
        description.put("registered", registration.isRegistered());
        registration.refusal().ifPresent(reason -> description.put("refusal", reason.toString()));
        description.put("instance", registration.instance().toString());
        return description;
    }

    private static Map<String, Object> job(ScheduledJob job) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("path", job.path());
        try {
            List<JobRun> runs = job.historyAsync().get(REPLY_SECONDS_MAX, TimeUnit.SECONDS);
            if (!runs.isEmpty()) {
                description.put("lastRun", runs.get(0));
            }
        } catch (ExecutionException | TimeoutException e) {
            description.put("lastRun", "unknown: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return description;
    }
}
