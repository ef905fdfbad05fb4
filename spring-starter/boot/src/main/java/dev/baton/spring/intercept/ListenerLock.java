package dev.baton.spring.intercept;

import dev.baton.client.error.QuotaExceededException;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.error.ServerErrorException;
import java.lang.reflect.Method;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;

/**
 * The {@code @ClusterLock} of a queue listener, if it has one. Tells whether that lock has kept the method from
 * starting, and limits how long busy locks occupy the listener's threads. Thread-safe.
 *
 * <p>After a call has waited its whole timeout in vain, the following ones wait only briefly, or each busy item would
 * hold up the queue for another timeout. Later a call waits in full again, because a lock that always has other waiters
 * can be acquired only by staying in line.
 */
public final class ListenerLock {
    private static final Duration BRIEF_WAIT = Duration.ofMillis(50);

    /** How long waits stay brief, as a multiple of the full wait that has failed. */
    private static final int BRIEF_PERIOD_FACTOR = 5;

    private final Method method;
    private volatile long briefUntilNanos = System.nanoTime();

    /** Creates the state for a listener method of the given bean class. */
    public ListenerLock(Method method, Class<?> type) {
        this.method = AopUtils.getMostSpecificMethod(method, type);
    }

    /** Returns the holder for the {@link LeaseScope} of one item. */
    public Delivery newDelivery() {
        return new Delivery();
    }

    /** Returns the delivery whose listener is about to start with this call, or null for any other call. */
    public static @Nullable Delivery deliveryOf(GuardedCall call) {
        LeaseScope scope = LeaseScope.current();
        return scope != null && scope.holder() instanceof Delivery delivery && delivery.startsWith(call)
                ? delivery
                : null;
    }

    /** Returns whether waiting cannot help, as with an ACL. A quota has room again when other holders release their locks. */
    private static boolean isHopeless(@Nullable Throwable cause) {
        return cause instanceof RequestTooLargeException
                || (cause instanceof ServerErrorException refused
                        && !refused.retryable()
                        && !(refused instanceof QuotaExceededException));
    }

    /** One call of the listener. Confined to the consumer's thread. */
    public final class Delivery implements LeaseScope.Holder {
        private final long startNanos = System.nanoTime();
        private final boolean brief = startNanos - briefUntilNanos < 0;
        private boolean started;
        private @Nullable RuntimeException lockFailure;

        private Delivery() {}

        /** Once the method has started, even another call of the same method is part of its work. */
        private boolean startsWith(GuardedCall call) {
            return !started && call.method().equals(method);
        }

        /** Returns a call that records when the method starts. */
        public GuardedCall track(GuardedCall call) {
            return new GuardedCall(call.method(), call.type(), call.arguments(), arguments -> {
                started = true;
                return call.body().proceed(arguments);
            });
        }

        /** Returns how long to wait for the locks, given the timeout of the annotation. */
        public Duration limit(Duration timeout) {
            return brief && timeout.compareTo(BRIEF_WAIT) > 0 ? BRIEF_WAIT : timeout;
        }

        /** Reports that the call has failed because of a lock, which may also be one inside the method. */
        public void lockFailed(RuntimeException error) {
            if (isHopeless(error.getCause())) {
                return; // counts as a failed attempt, so that the item becomes a dead letter with this cause
            }
            lockFailure = error;
            if (!started && !brief) {
                long now = System.nanoTime();
                briefUntilNanos = now + BRIEF_PERIOD_FACTOR * (now - startNanos);
            }
        }

        /** Returns why the listener's own lock has kept the method from starting for now, or null if it has not. */
        public @Nullable RuntimeException refusal() {
            return started ? null : lockFailure;
        }

        @Override
        public void committed() {}
    }
}
