package dev.baton.spring.annotation;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;

/** Finds annotated methods, and reads the texts of annotations. */
final class Annotated {
    private Annotated() {}

    /** Returns the methods of a type with an annotation. */
    static <A extends Annotation> Map<Method, A> methods(Class<?> type, Class<A> annotation) {
        // most beans are Spring's own, and a search in all their methods would lengthen the start
        if (type.getName().startsWith("org.springframework.") || !AnnotationUtils.isCandidateClass(type, annotation)) {
            return Map.of();
        }
        return MethodIntrospector.selectMethods(
                type,
                (Method method) -> all(method, annotation).stream().findFirst().orElse(null));
    }

    /** Returns all repetitions of an annotation on a method. If it has none, those of the overridden method count. */
    static <A extends Annotation> List<A> all(Method method, Class<A> annotation) {
        return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(annotation)
                .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex))
                .map(MergedAnnotation::synthesize)
                .toList();
    }

    /** Returns the text of an annotation without its placeholders. */
    static String resolve(ConfigurableBeanFactory beans, String text) {
        return Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), "");
    }
}
