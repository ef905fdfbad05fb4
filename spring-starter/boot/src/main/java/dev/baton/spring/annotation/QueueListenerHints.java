package dev.baton.spring.annotation;

import dev.baton.recipes.queue.WorkItem;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.annotation.ReflectiveProcessor;
import org.springframework.core.ResolvableType;

/** Lets a native image call a listener and deserialize its payload. */
final class QueueListenerHints implements ReflectiveProcessor {
    @Override
    public void registerReflectionHints(ReflectionHints hints, AnnotatedElement element) {
        if (element instanceof Method method) {
            hints.registerMethod(method, ExecutableMode.INVOKE);
            for (int i = 0; i < method.getParameterCount(); i++) {
                ResolvableType type = ResolvableType.forMethodParameter(method, i);
                ResolvableType payload = type.toClass() == WorkItem.class ? type.getGeneric(0) : type;
                new BindingReflectionHintsRegistrar().registerReflectionHints(hints, payload.getType());
            }
        }
    }
}
