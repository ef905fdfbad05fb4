package dev.baton.recipes.scheduler;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists and operates scheduled jobs from a process that does not run them, such as an
 * operator's tool. A job's path is the path of its {@link DistributedScheduler} followed by its name, for example
 * {@code /jobs/nightly-report}. This class is thread-safe and does not need to be closed.
 */
public final class JobInspector {
    private static final int BATCH_MAX = 256;

    private final RecipeContext context;

    private JobInspector(BatonClient client) {
        this.context = RecipeContext.of(Objects.requireNonNull(client, "client"));
    }

    /** Returns an inspector. Sends no request. */
    public static JobInspector on(BatonClient client) {
        return new JobInspector(client);
    }

    /**
     * Returns the jobs at and under a path, sorted by path. The result is not an atomic snapshot, and is empty if the
     * path does not exist. The inspector lists all descendants of the path, which is slow in a large tree.
     *
     * @throws dev.baton.client.error.NoAuthException if the client lacks permission to read one of the znodes
     */
    public List<JobStatus> jobs(String root) {
        return context.awaitRead("jobs", root, () -> jobsAsync(root));
    }

    /** Asynchronous version of {@link #jobs}. */
    @CheckReturnValue
    public CompletableFuture<List<JobStatus>> jobsAsync(String root) {
        Arguments.anyPath(root);
        return context.call(() -> new Scan().begin(root));
    }

    /**
     * Returns the control for a job. Sends no request. Its methods throw a {@link NoSuchJobException} if no instance
     * has ever scheduled the job.
     */
    public JobControl job(String path) {
        return new JobControl(context.client(), Arguments.path(path));
    }

    /**
     * Returns how many instances have scheduled a job and not closed it. A crashed instance counts until its session
     * expires. The result is zero for an unknown job.
     */
    public int instanceCount(String path) {
        return context.awaitRead("instanceCount", path, () -> instanceCountAsync(path));
    }

    /** Asynchronous version of {@link #instanceCount}. */
    @CheckReturnValue
    public CompletableFuture<Integer> instanceCountAsync(String path) {
        Arguments.path(path);
        return context.call(view -> instances(view, path).thenApply(List::size));
    }

    /** Returns the names of the znodes of a job's instances. */
    static CompletableFuture<List<String>> instances(BatonClient client, String path) {
        return client.getChildrenAsync(path + "/" + JobControl.INSTANCES).handle((children, error) -> {
            if (error == null) {
                return children.names();
            }
            Failures.ignoring(NoNodeException.class, error);
            return List.of();
        });
    }

    /** Searches a tree for job states, with a bounded number of requests in flight. Confined to the event loop. */
    private final class Scan {
        private final BatonClient client = context.client();
        private final CompletableFuture<List<JobStatus>> result = new CompletableFuture<>();
        private final Queue<String> unlisted = new ArrayDeque<>();
        private final Queue<String> unread = new ArrayDeque<>();
        private final SortedMap<String, JobStatus> found = new TreeMap<>();
        private int pending;

        CompletableFuture<List<JobStatus>> begin(String root) {
            unlisted.add(root);
            nextBatch();
            return result;
        }

        private void nextBatch() {
            while (pending < BATCH_MAX && !unread.isEmpty()) {
                String job = unread.remove();
                request(client.getDataAsync(job + "/" + JobControl.STATE), node -> read(job, node.data()));
            }
            while (pending < BATCH_MAX && !unlisted.isEmpty()) {
                String path = unlisted.remove();
                request(client.getChildrenAsync(path), children -> listed(path, children.names()));
            }
            if (pending == 0) {
                result.complete(List.copyOf(found.values()));
            }
        }

        private <T> void request(CompletableFuture<T> reply, Consumer<T> use) {
            pending++;
            reply.whenComplete((value, error) -> context.execute(() -> {
                pending--;
                if (error == null) {
                    use.accept(value);
                } else if (!(CallbackFuture.unwrapped(error) instanceof NoNodeException)) {
                    result.completeExceptionally(CallbackFuture.unwrapped(error));
                }
                if (pending == 0 && !result.isDone()) {
                    nextBatch();
                }
            }));
        }

        private void listed(String parent, List<String> names) {
            if (names.contains(JobControl.STATE) && !parent.equals(ZnodePath.ROOT)) {
                unread.add(parent);
            }
            names.forEach(name -> unlisted.add(ZnodePath.child(parent, name)));
        }

        private void read(String job, byte @Nullable [] data) {
            try {
                JobState stored = JobJson.read(data == null ? new byte[0] : data);
                request(JobControl.statusOf(client, job, stored), status -> found.put(job, status));
            } catch (IOException e) {
                // Not a job. Other programs, such as Kafka, also have znodes with this name.
            }
        }
    }
}
