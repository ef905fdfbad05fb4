package dev.baton.cli.console;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.job.JobRow;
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
    private static final Map<String, Command> READS = Map.of(
            "znode", ZnodeAnswers::znode,
            "identity", ClientAnswers::identity,
            "search_locks", LockAnswers::search,
            "jobs", ClientAnswers::jobs,
            "queues", QueueAnswers::list,
            "dead_letters", QueueAnswers::deadLetters,
            "retrying", QueueAnswers::retrying,
            "services", ServiceAnswers::list);

    private static final Map<String, Command> CHANGES = Map.ofEntries(
            Map.entry("write_znode", ZnodeAnswers::write),
            Map.entry("delete_znode", ZnodeAnswers::delete),
            Map.entry("release_lock", LockAnswers::release),
            Map.entry(
                    "run_job",
                    (client, request) -> Map.of("accepted", job(client, request).runNow())),
            Map.entry("cancel_job", ClientAnswers::cancelJob),
            Map.entry(
                    "pause_job",
                    (client, request) ->
                            Map.of("paused", job(client, request).pause().paused())),
            Map.entry(
                    "resume_job",
                    (client, request) ->
                            Map.of("paused", job(client, request).resume().paused())),
            Map.entry("pause_queue", QueueAnswers::pause),
            Map.entry("resume_queue", QueueAnswers::resume),
            Map.entry("retry_now", QueueAnswers::retryNow),
            Map.entry("requeue", QueueAnswers::requeue),
            Map.entry("purge", QueueAnswers::purge),
            Map.entry("set_in_service", ServiceAnswers::setInService));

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

    private static Map<String, Object> cancelJob(BatonClient client, ConsoleRequest request) {
        return Map.of(
                "accepted",
                JobRow.cancel(job(client, request), request.parameters().get("run")));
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
            job.put(
                    "unfinishedStart",
                    row.job().unfinished().map(JobRun::started).orElse(null));
            if (row.job().path().equals(request.parameters().get("path"))) {
                job.put("history", row.history());
            }
            jobs.add(job);
        }
        return Map.of("roots", roots, "jobs", jobs, "refused", listing.refused(), "damaged", listing.damaged());
    }
}
