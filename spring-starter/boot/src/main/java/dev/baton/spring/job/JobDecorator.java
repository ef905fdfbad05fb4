package dev.baton.spring.job;

import io.micrometer.observation.Observation.CheckedRunnable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerBuilder;
import org.springframework.boot.task.ThreadPoolTaskSchedulerBuilder;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.CompositeTaskDecorator;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ReflectionUtils;

/** Runs the attempts of jobs inside the {@link TaskDecorator} that Spring Boot gives {@code @Scheduled} methods. */
record JobDecorator(TaskDecorator decorator, String name) {
    /**
     * Finds the decorator by letting Spring Boot configure a scheduler that is never started. The choice depends on the
     * version and on the application's customizers: 3.4 takes no bean, 3.5 a unique one, and 4 all of them.
     */
    static JobDecorator of(ListableBeanFactory beans, boolean virtualThreads) {
        AtomicReference<@Nullable TaskDecorator> given = new AtomicReference<>();
        if (virtualThreads) {
            beans.getBeanProvider(SimpleAsyncTaskSchedulerBuilder.class)
                    .ifUnique(builder -> builder.configure(new SimpleAsyncTaskScheduler() {
                        @Override
                        public void setTaskDecorator(TaskDecorator decorator) {
                            given.set(decorator);
                        }
                    }));
        } else {
            beans.getBeanProvider(ThreadPoolTaskSchedulerBuilder.class)
                    .ifUnique(builder -> builder.configure(new ThreadPoolTaskScheduler() {
                        @Override
                        public void setTaskDecorator(TaskDecorator decorator) {
                            given.set(decorator);
                        }
                    }));
        }
        TaskDecorator found = given.get();
        return found == null ? new JobDecorator(task -> task, "none") : new JobDecorator(found, nameOf(found, beans));
    }

    /** Prefers the names of beans, because the class of a lambda or a composite says little. */
    private static String nameOf(TaskDecorator decorator, ListableBeanFactory beans) {
        List<String> names = beans.getBeansOfType(TaskDecorator.class).entrySet().stream()
                .filter(bean -> decorator.equals(bean.getValue()) || decorator instanceof CompositeTaskDecorator)
                .map(Map.Entry::getKey)
                .toList();
        return names.isEmpty() ? decorator.getClass().getName() : String.join(" or ", names);
    }

    /** Runs an attempt on this thread, and throws its exception even if the decorator catches or wraps it. */
    void run(String job, CheckedRunnable<Throwable> attempt) throws Throwable {
        Task task = new Task(job, attempt);
        try {
            decorator.decorate(task).run();
        } catch (Throwable e) {
            if (task.failure == null) {
                throw problem("threw " + e + (task.ran ? " after" : " before") + " it ran the job " + job, e);
            }
        }
        if (task.failure != null) {
            throw task.failure;
        }
        if (!task.ran) {
            throw notRun(job);
        }
    }

    private IllegalStateException notRun(String job) {
        return problem("did not run the job " + job + " on the calling thread", null);
    }

    private IllegalStateException problem(String what, @Nullable Throwable cause) {
        return new IllegalStateException(
                "the TaskDecorator " + name + " " + what
                        + ". It must run its task on the calling thread, also when there is no request or user.",
                cause);
    }

    private final class Task implements Runnable {
        private final Thread thread = Thread.currentThread();
        private final String job;
        private final CheckedRunnable<Throwable> attempt;

        // confined to that thread
        private boolean ran;
        private @Nullable Throwable failure;

        Task(String job, CheckedRunnable<Throwable> attempt) {
            this.job = job;
            this.attempt = attempt;
        }

        @Override
        public void run() {
            // On another thread, the job would have no fence, get no interrupt, and could outlast its lock.
            if (!Thread.currentThread().equals(thread)) {
                throw notRun(job);
            }
            ran = true;
            try {
                attempt.run();
            } catch (Throwable e) {
                failure = e;
                ReflectionUtils.rethrowRuntimeException(e);
            }
        }
    }
}
