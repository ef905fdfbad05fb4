package dev.baton.spring.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method only on the instance that leads. On all other instances, calls of the method do nothing.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
 * @LeaderOnly("billing")
 * void sendInvoices() { ... }
 * }</pre>
 *
 * <ul>
 *   <li><b>Election:</b> the instance takes part in the election {@code billing} from the moment when the application
 *       is ready until it closes. All methods with the same name have the same leader.
 *   <li><b>Order:</b> when the application closes, or when another instance asks for the leadership, a running method
 *       ends first. Only then can another instance lead.
 *   <li><b>Loss:</b> if the session ends, another instance can lead while the method still runs. A transaction that
 *       the method has begun rolls back then. Pass {@link CurrentLease#fencingToken()} to other resources.
 *   <li><b>Events:</b> with Spring Integration, the application receives an {@code OnGrantedEvent} at the start of each
 *       leadership and an {@code OnRevokedEvent} at its end. The role is the name of the election, so endpoints with
 *       this role run only on the leader. The source is the {@link dev.baton.recipes.leader.LeaderLatch}.
 *   <li><b>Errors:</b> exceptions of the method reach the caller. The instance stays the leader.
 * </ul>
 *
 * <p>The method must return {@code void}. The rules for proxies are those of {@link ClusterLock}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface LeaderOnly {
    /** The name of the election. It can contain placeholders. */
    String value();
}
