package dev.baton.spring.leader;

import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.annotation.LeadershipLostEvent;
import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.intercept.ResultCheck;
import java.lang.reflect.Method;
import java.util.concurrent.CompletionStage;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Rejects methods on which {@link LeaderOnly} cannot work. */
final class LeaderOnlyCheck {
    private LeaderOnlyCheck() {}

    static void check(Method method) {
        ResultCheck.checkCancellable(method, LeaderOnly.class);
        if (returnsValue(method)) {
            throw Annotated.refusal(
                    LeaderOnly.class,
                    method,
                    "the method returns a value, but a skipped call has none",
                    "Return void, a CompletableFuture, a Mono or a Flux.");
        }
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        if (listener == null) {
            return;
        }
        for (Class<?> event : listener.classes().length > 0 ? listener.classes() : method.getParameterTypes()) {
            if (event == LeadershipLostEvent.class || event == ContextClosedEvent.class) {
                throw Annotated.refusal(
                        LeaderOnly.class,
                        method,
                        "the instance is no longer the leader when it receives a " + event.getSimpleName(),
                        "Remove @LeaderOnly, and listen for LeadershipLostEvent. Only the former leader receives it.");
            }
        }
    }

    private static boolean returnsValue(Method method) {
        Class<?> type = new MethodParameter(method, -1).getParameterType();
        if (KotlinDetector.isSuspendingFunction(method)) {
            return type != void.class && type != Void.class && !type.getName().equals("kotlin.Unit");
        }
        return type != void.class
                && !CompletionStage.class.isAssignableFrom(type)
                && ResultCheck.adapterOf(type) == null;
    }
}
