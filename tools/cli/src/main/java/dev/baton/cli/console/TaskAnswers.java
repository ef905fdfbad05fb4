package dev.baton.cli.console;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The commands of the Tasks page. Tasks wait in an application's database, so these commands need its Actuator endpoint,
 * but not the ensemble. Thread-safe.
 *
 * @param endpoint null if the operator has named none
 */
record TaskAnswers(@Nullable ActuatorClient endpoint) {
    private static final Set<String> READS = Set.of("tasks", "list_tasks");
    private static final Set<String> CHANGES = Set.of("run_task", "cancel_task");
    private static final int TASKS_PER_PAGE = 20;

    static boolean owns(ConsoleRequest request) {
        return (request.change() ? CHANGES : READS).contains(request.name());
    }

    Map<String, ? extends @Nullable Object> answer(ConsoleRequest request) throws InterruptedException {
        if (endpoint == null) {
            if (request.name().equals("tasks")) {
                return Map.of();
            }
            throw new CommandException(ExitCode.USAGE, "This console was started without --actuator.");
        }
        return switch (request.name()) {
            case "tasks" -> Map.of("endpoint", endpoint.url(), "counts", endpoint.countTasks());
            case "list_tasks" -> list(endpoint, request);
            case "run_task" -> change(endpoint, "run", request);
            default -> change(endpoint, "cancel", request);
        };
    }

    /** Lists a page of the tasks in {@code queue}: by key if there is a {@code prefix}, and otherwise by due time. */
    private static Map<String, Object> list(ActuatorClient endpoint, ConsoleRequest request)
            throws InterruptedException {
        Map<String, Object> query = new HashMap<>(request.parameters());
        query.keySet().retainAll(Set.of("queue", "prefix", "after"));
        query.put("limit", TASKS_PER_PAGE);
        Map<String, @Nullable Object> page = endpoint.post("list", query);
        if (!(page.get("tasks") instanceof List<?> tasks)) {
            throw endpoint.notBaton();
        }
        List<?> rows = tasks.stream()
                .map(task -> Map.of("task", task, "version", versionOf(task)))
                .toList();
        return page.get("next") instanceof String next ? Map.of("rows", rows, "next", next) : Map.of("rows", rows);
    }

    /** Runs or cancels a task, unless another has taken its key since the page showed it as {@code version}. */
    private static Map<String, Object> change(ActuatorClient endpoint, String action, ConsoleRequest request)
            throws InterruptedException {
        // The parameter "key" is the console's own.
        Map<String, Object> task = Map.of("queue", request.parameter("queue"), "key", request.parameter("task"));
        Map<String, Object> shown = new HashMap<>(task);
        shown.put("version", request.parameter("version"));
        if (Boolean.TRUE.equals(endpoint.post(action, shown).get("accepted"))) {
            return Map.of();
        }
        throw new CommandException(
                ExitCode.FAILED,
                endpoint.post("find", task).get("task") != null
                        ? "Nothing was changed, because the task now has another due time or payload. Close this dialog and check it."
                        : "Nothing was changed, because the task is no longer waiting: it was due, or has been cancelled.");
    }

    /** An application that sends no version would ignore it too, and change whichever task has the key. */
    private static String versionOf(Object task) {
        if (task instanceof Map<?, ?> fields && fields.get("version") instanceof String version) {
            return version;
        }
        throw new CommandException(
                ExitCode.FAILED,
                "The application sends its tasks without a version. Use the console of the same release as its starter.");
    }
}
