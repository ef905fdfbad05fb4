package dev.baton.spring.annotation;

import dev.baton.client.BatonClient;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.spring.recipes.RecipeSource;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.Ordered;
import org.springframework.util.ReflectionUtils;

/** Finds the methods with {@link ClusterScheduled}, and schedules them when the application is ready. */
final class ClusterJobs implements BeanPostProcessor, Ordered, RecipeSource {
    private final ConfigurableBeanFactory beans;
    private final String root;
    private final String instance;
    private final Supplier<ObservationRegistry> observations;
    private final Map<String, Job> found = new ConcurrentHashMap<>();
    private final Map<String, ScheduledJob> scheduled = new ConcurrentHashMap<>();

    private record Job(String name, JobSpec spec, Object bean, Method method) {}

    /**
     * Creates the processor.
     *
     * @param instance the name of this instance, for the history of the jobs
     */
    ClusterJobs(ConfigurableBeanFactory beans, String root, String instance) {
        this.beans = beans;
        this.root = root;
        this.instance = instance;
        ObjectProvider<ObservationRegistry> registry = beans.getBeanProvider(ObservationRegistry.class);
        this.observations = () -> registry.getIfUnique(() -> ObservationRegistry.NOOP);
    }

    /** Runs after all processors that create proxies, so that transactions and locks apply to the jobs. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> type = AopUtils.getTargetClass(bean);
        ProxyCheck.check(type, ClusterScheduled.class);
        for (Method method : Annotated.methods(type, ClusterScheduled.class).keySet()) {
            Annotated.all(method, ClusterScheduled.class).forEach(annotation -> add(bean, method, annotation));
        }
        return bean;
    }

    private void add(Object bean, Method method, ClusterScheduled annotation) {
        if (method.getParameterCount() > 0) {
            throw ProxyCheck.refusal(
                    ClusterScheduled.class,
                    method,
                    "the method has parameters",
                    "Remove them. CurrentLease has the fencing token.");
        }
        JobSpecReader reader = new JobSpecReader(annotation, new EmbeddedValueResolver(beans));
        Optional<JobSpec> spec = specOf(reader, method);
        if (spec.isEmpty()) {
            return;
        }
        String name = reader.name();
        Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
        ReflectionUtils.makeAccessible(invocable);
        Job job = new Job(name, spec.get(), bean, invocable);
        Job other = found.putIfAbsent(name, job);
        if (other != null) {
            throw ProxyCheck.refusal(
                    ClusterScheduled.class,
                    method,
                    "the name " + name + " belongs to "
                            + other.method().getDeclaringClass().getName() + "."
                            + other.method().getName(),
                    "Give each job its own name.");
        }
    }

    private static Optional<JobSpec> specOf(JobSpecReader reader, Method method) {
        try {
            return reader.spec();
        } catch (IllegalArgumentException e) {
            throw ProxyCheck.refusal(
                    ClusterScheduled.class, method, String.valueOf(e.getMessage()), "Correct the annotation.");
        }
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    ClusterJobs start(BatonClient client) {
        DistributedScheduler scheduler = DistributedScheduler.on(client, root, instance);
        found.forEach((name, job) -> scheduled.put(name, scheduler.schedule(job.spec(), run -> run(job, run))));
        return this;
    }

    private void run(Job job, JobContext run) throws InterruptedException {
        Observation observation = Observation.createNotStarted("baton.job.run", observations.get())
                .contextualName("run job " + job.name())
                .lowCardinalityKeyValue("job", job.name());
        try {
            CurrentLease.call(run, null, () -> {
                observation.observeChecked(() -> invoke(job));
                return null;
            });
        } catch (InterruptedException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e, e.toString());
        }
    }

    private static void invoke(Job job) throws Throwable {
        try {
            job.method().invoke(job.bean());
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    @Override
    public Stream<ScheduledJob> recipes() {
        return scheduled.values().stream();
    }

    CompletableFuture<Void> closeAsync() {
        return CompletableFuture.allOf(scheduled.values().stream()
                        .map(ScheduledJob::closeAsync)
                        .toArray(CompletableFuture[]::new))
                .thenRun(scheduled::clear);
    }
}
