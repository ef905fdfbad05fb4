package dev.baton.spring.test;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;

/** Customizes the application context of each test class with {@code @BatonTest}. */
final class BatonTestCustomizerFactory implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        Class<?> owner = AnnotatedClass.of(testClass);
        return owner == null ? null : new BatonTestCustomizer(testClass, AnnotatedClass.serversOf(owner));
    }
}
