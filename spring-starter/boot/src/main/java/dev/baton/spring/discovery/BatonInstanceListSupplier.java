package dev.baton.spring.discovery;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.baton.client.internal.recipe.ConnectFailures;
import java.time.Duration;
import java.util.List;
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
    private final String serviceId;
    private final ServiceViews views;

    /** The IDs of the instances that were recently unreachable. */
    private final Cache<String, Boolean> unreachable =
            Caffeine.newBuilder().expireAfterWrite(Duration.ofSeconds(10)).build();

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
        List<ServiceInstance> left = all.stream()
                .filter(instance -> !unreachable.asMap().containsKey(idOf(instance)))
                .toList();
        return left.isEmpty() ? all : left;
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
            unreachable.put(idOf(instance), true);
        }
    }

    /** Returns the id of an instance, or its address if another registry has given it no id. */
    private static String idOf(ServiceInstance instance) {
        String id = instance.getInstanceId();
        return id == null ? instance.getHost() + ":" + instance.getPort() : id;
    }
}
