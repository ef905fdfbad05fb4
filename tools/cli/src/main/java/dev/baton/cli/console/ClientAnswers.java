package dev.baton.cli.console;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.job.JobRow;
import dev.baton.cli.queue.DeadLetters;
import dev.baton.cli.queue.Queues;
import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.server.admin.contract.Fields;
import dev.baton.server.admin.contract.Identity;
import dev.baton.server.auth.Authenticator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The console's commands that need nothing but a client, and therefore work with every server. To the ACLs and the audit
 * log, they are requests of the operator's session. Thread-safe.
 */
final class ClientAnswers {
    /** The page shows no more of a dead letter's value, and a thousand whole ones could take 64 MiB. */
    private static final int VALUE_CHARS_MAX = 2_000;

    private static final Map<String, Command> READS = Map.of(
            "znode",
            ZnodeAnswers::znode,
            "identity",
            ClientAnswers::identity,
            "search_locks",
            LockAnswers::search,
            "jobs",
            ClientAnswers::jobs,
            "queues",
            ClientAnswers::queues,
            "dead_letters",
            ClientAnswers::deadLetters,
            "services",
            ServiceAnswers::list);

    private static final Map<String, Command> CHANGES = Map.of(
            "write_znode", ZnodeAnswers::write,
            "delete_znode", ZnodeAnswers::delete,
            "release_lock", LockAnswers::release,
            "run_job",
                    (client, request) -> Map.of("accepted", job(client, request).runNow()),
            "cancel_job",
                    (client, request) -> Map.of("accepted", job(client, request).cancel()),
            "pause_job",
                    (client, request) ->
                            Map.of("paused", job(client, request).pause().paused()),
            "resume_job",
                    (client, request) ->
                            Map.of("paused", job(client, request).resume().paused()),
            "requeue", ClientAnswers::requeue,
            "purge", ClientAnswers::purge,
            "set_in_service", ServiceAnswers::setInService);

    @FunctionalInterface
    interface Command {
        Map<String, ? extends @Nullable Object> answer(BatonClient client, ConsoleRequest request)
                throws InterruptedException, IOException;
    }

    private ClientAnswers() {}

    /** Returns the command for a request, or null if it needs more than a client. */
    static @Nullable Command find(ConsoleRequest request) {
        return (request.change() ? CHANGES : READS).get(request.name());
    }

    /** Answers like the admin command {@code identity}. */
    private static Map<String, @Nullable Object> identity(BatonClient client, ConsoleRequest request) {
        AuthInfo operator = request.operator();
        return Fields.of(new Identity(operator != null && (administersRoot(client, operator) || isSuperUser(client))));
    }

    private static boolean administersRoot(BatonClient client, AuthInfo operator) {
        try {
            String credentials = new String(operator.credentials(), StandardCharsets.UTF_8);
            AclId id = new AclId("digest", Authenticator.digestIdOf(credentials, MessageDigest.getInstance("SHA1")));
            return client.getAcl("/").acl().stream()
                    .anyMatch(entry -> entry.id().equals(id) && (entry.perms() & Perms.ADMIN) != 0);
        } catch (NoAuthException | NoSuchAlgorithmException e) {
            return false;
        }
    }

    private static boolean isSuperUser(BatonClient client) {
        try {
            return client.whoAmI().stream().anyMatch(id -> id.authScheme().equals("super"));
        } catch (UnimplementedException e) {
            throw new CommandException(ExitCode.VERSION, "ZooKeeper before 3.7 cannot verify this password.");
        }
    }

    private static JobControl job(BatonClient client, ConsoleRequest request) {
        return JobInspector.on(client).job(request.parameter("path"));
    }

    /** Lists the jobs below {@code root}, with the history of the one at {@code path}. */
    private static Map<String, Object> jobs(BatonClient client, ConsoleRequest request)
            throws InterruptedException, IOException {
        List<String> roots = JobRow.roots(request.parameters().get("root"));
        List<Object> jobs = new ArrayList<>();
        JobRow.Listing listing = JobRow.find(client, roots);
        for (JobRow row : listing.rows()) {
            Map<String, @Nullable Object> job = JobRow.table().object(row);
            job.put("lastStart", row.job().lastRun().map(JobRun::started).orElse(null));
            if (row.job().path().equals(request.parameters().get("path"))) {
                job.put("history", row.history());
            }
            jobs.add(job);
        }
        return Map.of("roots", roots, "jobs", jobs, "refused", listing.refused(), "damaged", listing.damaged());
    }

    private static Map<String, Object> queues(BatonClient client, ConsoleRequest request) {
        String root = request.parameters().getOrDefault("root", Queues.DEFAULT_ROOT);
        Queues queues = new Queues(client, root);
        List<?> rows = queues.statuses().stream().map(Queues.table()::object).toList();
        return Map.of("roots", List.of(root), "queues", rows, "refused", queues.refused(), "damaged", queues.damaged());
    }

    private static Map<String, Object> deadLetters(BatonClient client, ConsoleRequest request) {
        try (DeadLetters letters = new DeadLetters(client, request.parameter("path"))) {
            List<Map<String, @Nullable Object>> rows =
                    letters.list().stream().map(DeadLetters.table()::object).toList();
            for (Map<String, @Nullable Object> row : rows) {
                if (row.get("value") instanceof String value && value.length() > VALUE_CHARS_MAX) {
                    row.put("value", value.substring(0, VALUE_CHARS_MAX) + "…");
                }
            }
            return Map.of("letters", rows, "refused", letters.refused());
        }
    }

    /** Requeues the dead letters whose IDs are in the body, or all if it is empty. */
    private static Map<String, Object> requeue(BatonClient client, ConsoleRequest request) {
        try (DeadLetters letters = new DeadLetters(client, request.parameter("path"))) {
            List<String> ids = ids(request);
            return Map.of("count", ids.isEmpty() ? letters.requeueAll() : letters.requeue(ids));
        }
    }

    private static Map<String, Object> purge(BatonClient client, ConsoleRequest request) {
        try (DeadLetters letters = new DeadLetters(client, request.parameter("path"))) {
            return Map.of("count", letters.purge(ids(request)));
        }
    }

    private static List<String> ids(ConsoleRequest request) {
        return new String(request.body(), StandardCharsets.UTF_8).lines().toList();
    }
}
