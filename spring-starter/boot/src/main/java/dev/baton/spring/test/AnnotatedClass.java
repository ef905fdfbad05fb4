package dev.baton.spring.test;

import dev.baton.testing.BatonTest;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** Finds the class whose {@code @BatonTest} annotation applies to a test class. */
final class AnnotatedClass {
    private static final boolean PRESENT =
            ClassUtils.isPresent("dev.baton.testing.BatonTest", AnnotatedClass.class.getClassLoader())
                    && ClassUtils.isPresent(
                            "org.junit.jupiter.api.extension.ExtendWith", AnnotatedClass.class.getClassLoader());

    private AnnotatedClass() {}

    /** Returns the test class or the nearest outer class with the annotation, or null if there is none. */
    static @Nullable Class<?> of(Class<?> testClass) {
        if (!PRESENT) {
            return null;
        }
        for (Class<?> at = testClass; at != null; at = at.getEnclosingClass()) {
            if (Annotation.isOn(at)) {
                return at;
            }
        }
        return null;
    }

    /** Returns a key that is equal for annotated classes that share the same servers. */
    static Object serversOf(Class<?> annotated) {
        return Annotation.serversOf(annotated);
    }

    /** Isolated in a separate class because the annotation may not be on the class path. */
    private static final class Annotation {
        static boolean isOn(Class<?> type) {
            return AnnotatedElementUtils.hasAnnotation(type, BatonTest.class);
        }

        static Object serversOf(Class<?> type) {
            BatonTest test = Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(type, BatonTest.class));
            return test.scope() == BatonTest.Scope.RUN ? List.of(test.members(), test.backend(), test.server()) : type;
        }
    }
}
