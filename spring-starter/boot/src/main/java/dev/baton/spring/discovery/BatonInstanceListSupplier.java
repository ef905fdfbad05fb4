package dev.baton.spring.discovery;

import dev.baton.recipes.internal.starter.ConnectFailures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Supplies the load balancer with the instances that are currently serving requests. There is no time-based cache, so
 * an instance that has left gets no further calls.
 *
 * <p>The znode of a killed process remains until its session expires. An unreachable instance is therefore skipped for
 * ten seconds, unless there is no other one.
 */
final class BatonInstanceListSupplier
        implements ServiceInstanceListSupplier, LoadBalancerLifecycle<Object, Object, ServiceInstance> {
    private static final long SKIP_NANOS = Duration.ofSeconds(10).toNanos();

    private final String serviceId;
    private final ServiceViews views;

    /** The {@link System#nanoTime()} of the last failure of each recently unreachable instance, by ID. */
    private final Map<String, Long> unreachable = new ConcurrentHashMap<>();

    BatonInstanceListSupplier(String serviceId, ServiceViews views) {
        this.serviceId = serviceId;
        this.views = views;
    }

    @Override
    public String getServiceId() {
        return serviceId;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return Mono.fromFuture(() -> views.instances(serviceId))
                .map(this::reachable)
                .flux();
    }

    private List<ServiceInstance> reachable(List<ServiceInstance> all) {
        forgetOldFailures();
        List<ServiceInstance> left = all.stream()
                .filter(instance -> !unreachable.containsKey(idOf(instance)))
                .toList();
        return left.isEmpty() ? all : left;
    }

    private void forgetOldFailures() {
        long now = System.nanoTime();
        unreachable.values().removeIf(failed -> now - failed > SKIP_NANOS);
    }

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> instance) {}

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
        Response<ServiceInstance> chosen = call.getLoadBalancerResponse();
        ServiceInstance instance = chosen == null ? null : chosen.getServer();
        if (instance != null && ConnectFailures.isUnreachable(call.getThrowable())) {
            forgetOldFailures(); // the load balancer may take its instances from another supplier
            unreachable.put(idOf(instance), System.nanoTime());
        }
    }

    /** Returns the id of an instance, or its address if another registry has given it no id. */
    private static String idOf(ServiceInstance instance) {
        String id = instance.getInstanceId();
        return id == null ? instance.getHost() + ":" + instance.getPort() : id;
    }
}
