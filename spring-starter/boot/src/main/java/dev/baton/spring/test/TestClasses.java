package dev.baton.spring.test;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.testcontainers.ServiceConnectionField;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Tells {@code spring.config.import} about the test that is starting the application. The import runs before the beans
 * of the test exist, so it has only the test class to go by. Applications do not use this class.
 */
public final class TestClasses {
    private static final boolean HAS_SPRING_TEST = isPresent("org.springframework.test.context.TestContext");
    private static final boolean HAS_CONTAINERS =
            isPresent("org.springframework.boot.testcontainers.service.connection.ServiceConnection");

    private TestClasses() {}

    /** Returns the server of a test class, or null if it has none or is no test. */
    public static @Nullable BatonConnectionDetails serverOf(Class<?> type) {
        if (!HAS_SPRING_TEST) {
            return null;
        }
        if (AnnotatedClass.of(type) != null) {
            return new TestConnectionDetails(type);
        }
        BatonConnectionDetails container = HAS_CONTAINERS ? ServiceConnectionField.find(type) : null;
        return container == null && TestContextAnnotationUtils.searchEnclosingClass(type)
                ? serverOf(Objects.requireNonNull(type.getEnclosingClass()))
                : container;
    }

    /** Returns whether a class is a test slice, such as a {@code @WebMvcTest}, which turns auto-configuration off. */
    public static boolean isSlice(Class<?> type) {
        if (!HAS_SPRING_TEST) {
            return false;
        }
        MergedAnnotation<?> override = MergedAnnotations.search(SearchStrategy.TYPE_HIERARCHY)
                .withEnclosingClasses(TestContextAnnotationUtils::searchEnclosingClass)
                .from(type)
                .get("org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration");
        return override.isPresent() && !override.getBoolean("enabled");
    }

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, TestClasses.class.getClassLoader());
    }
}
