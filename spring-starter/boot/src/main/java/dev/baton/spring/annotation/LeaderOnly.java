package dev.baton.spring.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method only on the elected leader. On all other instances, calls to the method are skipped.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
 * @LeaderOnly("billing")
 * void sendInvoices() { ... }
 * }</pre>
 *
 * <ul>
 *   <li><b>Election:</b> the instance joins the election {@code billing} when the application is ready, or at the first
 *       call if that comes earlier, and leaves it on shutdown. Methods that use the same name share a leader, across
 *       all applications with the same {@code baton.scope} (by default, {@code spring.application.name}). To share
 *       an election with another library, see {@link dev.baton.spring.leader.BatonElectionProperties}.
 *   <li><b>Early calls:</b> a call waits for the first result of the election, for up to
 *       {@code baton.election.first-result-timeout} after the instance joined. Without a result, it is skipped, and the first such call logs a warning.
 *       Later calls never wait, so a call during a failover does not run on any instance.
 *   <li><b>Graceful handover:</b> when the application shuts down or another instance requests leadership, running
 *       methods finish before another instance can become the leader. On shutdown, they keep the leadership for up to
 *       {@code spring.lifecycle.timeout-per-shutdown-phase}, so their transactions commit. A request from another
 *       instance ends it immediately, so they roll back.
 *   <li><b>Leadership lost:</b> if the session expires, another instance can become the leader while the method is
 *       still running. A transaction that the method started is then rolled back. Pass
 *       {@link CurrentLease#fencingToken()} to other resources.
 *   <li><b>Events:</b> the application receives a {@link LeadershipGainedEvent} and a {@link LeadershipLostEvent}. With
 *       Spring Integration, it also receives an {@code OnGrantedEvent} at the start of each leadership and an
 *       {@code OnRevokedEvent} at its end. The role is the name of the election, so endpoints with this role run only
 *       on the leader. The source is the {@link dev.baton.recipes.leader.LeaderLatch}.
 *   <li><b>Transactions:</b> the call fails with an {@link IllegalStateException} if a read-write method would join a
 *       transaction that is read-only or has ended, or if the fence table is in use and the caller's open transaction lacks it.
 *   <li><b>Errors:</b> exceptions propagate to the caller. The instance remains the leader.
 * </ul>
 *
 * <p>The method returns {@code void}, a {@code CompletableFuture}, a {@code CompletionStage} or a publisher such as a
 * {@code Mono}, or is a Kotlin {@code suspend} function without a result. It counts as running until that completes,
 * and is cancelled if leadership is lost. On other instances, the future completes with null and the publisher is
 * empty. A publisher checks the leadership for each subscription.
 *
 * <p>The proxy restrictions of {@link ClusterLock} apply. As usual, {@code @Scheduled} requires
 * {@code @EnableScheduling}; a warning is logged at startup if it is missing.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface LeaderOnly {
    /** The name of the election. It can contain placeholders. */
    String value();
}
