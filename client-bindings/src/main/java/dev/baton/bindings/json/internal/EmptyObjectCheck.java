package dev.baton.bindings.json.internal;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an object that has data, but for which the mapper writes nothing, or only computed booleans such as {@code
 * isValid()}. Jackson itself refuses only a class without any property or annotation, and each Kotlin class has an
 * annotation. Thread-safe.
 */
public final class EmptyObjectCheck {
    private static final String REMEDY = "add getters, or make it a record";

    private final PayloadMapper mapper;
    private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

    /**
     * What the mapper does with a class.
     *
     * @param lostFields empty if the class has a property that can carry data
     */
    private record Shape(
            List<Field> lostFields,
            Set<String> booleans,
            @Nullable String typeId) {}

    EmptyObjectCheck(PayloadMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns one of Jackson's messages without its advice to disable {@code FAIL_ON_EMPTY_BEANS}, which would lose data. */
    public static String withRemedy(@Nullable String message) {
        return String.valueOf(message).replaceFirst("to avoid exception, disable [^)]*", REMEDY);
    }

    /**
     * Checks an object that the mapper has written.
     *
     * @param written null if a custom serializer has not named it
     * @param lastName the name of the last property that was written, if any
     */
    void verify(@Nullable Object written, @Nullable String lastName) {
        if (written == null) {
            return;
        }
        Shape shape = shapes.get(written.getClass());
        if (shape == null) {
            shape = shapeOf(written.getClass()); // outside the map's lock, because it can run the application's modules
            shapes.put(written.getClass(), shape);
        }
        // Any other name comes from a serializer that the enclosing class has chosen, or from a module.
        if (lastName == null || shape.booleans().contains(lastName) || lastName.equals(shape.typeId())) {
            for (Field field : shape.lostFields()) {
                if (hasData(field, written)) {
                    throw new IllegalArgumentException("an object of type "
                            + written.getClass().getName() + " would be stored without its field " + field.getName()
                            + "; " + REMEDY + ", or make the field transient if it is not to be sent");
                }
            }
        }
    }

    private static boolean hasData(Field field, Object written) {
        try {
            // The fields of a class of the JDK, such as BitSet, cannot be read, but are lost all the same.
            return !field.trySetAccessible()
                    || switch (field.get(written)) {
                        case null -> false;
                        case CharSequence text -> !text.isEmpty();
                        case Collection<?> elements -> !elements.isEmpty();
                        case Map<?, ?> entries -> !entries.isEmpty();
                        case Optional<?> optional -> optional.isPresent();
                        case Object value -> !value.getClass().isArray() || Array.getLength(value) > 0;
                    };
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e); // it has been made accessible
        }
    }

    private Shape shapeOf(Class<?> type) {
        try {
            Set<String> booleans = mapper.onlyReadOnlyBooleans(type);
            List<Field> fields = new ArrayList<>();
            hierarchyOf(type).forEach(owner -> fields.addAll(List.of(owner.getDeclaredFields())));
            fields.removeIf(field -> Modifier.isStatic(field.getModifiers()));
            // A boolean that returns a field is not computed.
            if (booleans == null
                    || (!booleans.isEmpty()
                            && fields.stream()
                                    .anyMatch(field -> isBoolean(field.getType()) && hasGetter(type, field)))) {
                return new Shape(List.of(), Set.of(), null);
            }
            // Nor need the others be: a getter may return a field with another name, such as mEnabled.
            fields.removeIf(
                    field -> (!booleans.isEmpty() && isBoolean(field.getType())) || isLeftOutOnPurpose(type, field));
            return new Shape(fields, booleans, mapper.typeIdName(type));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<Class<?>> hierarchyOf(@Nullable Class<?> type) {
        if (type == null) {
            return Stream.empty();
        }
        Stream<Class<?>> interfaces = Stream.of(type.getInterfaces()).flatMap(EmptyObjectCheck::hierarchyOf);
        return Stream.concat(Stream.of(type), Stream.concat(hierarchyOf(type.getSuperclass()), interfaces));
    }

    static boolean isBoolean(Class<?> type) {
        return type == boolean.class || type == Boolean.class;
    }

    /** Lombok and Kotlin give the field isEnabled a getter of the same name. */
    private static boolean hasGetter(Class<?> type, Field field) {
        String property = field.getName().replaceFirst("^is(?=\\p{Lu})", "");
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == 0)
                .anyMatch(method -> method.getName().equalsIgnoreCase("get" + property)
                        || method.getName().equalsIgnoreCase("is" + property));
    }

    private static boolean isLeftOutOnPurpose(Class<?> type, Field field) {
        return Modifier.isTransient(field.getModifiers())
                || field.isSynthetic()
                || Stream.of(field.getAnnotations()).anyMatch(EmptyObjectCheck::isAboutSerialization)
                || hasGetter(type, field) // the mapper skips a public getter only if it is told to
                || hierarchyOf(type)
                        .map(owner -> owner.getAnnotation(JsonIgnoreProperties.class))
                        .anyMatch(ignored ->
                                ignored != null && List.of(ignored.value()).contains(field.getName()));
    }

    /** Returns false for an annotation such as {@code @NotNull}, which does not say that a field is left out. */
    private static boolean isAboutSerialization(Annotation annotation) {
        Class<?> type = annotation.annotationType();
        return type.isAnnotationPresent(JacksonAnnotation.class)
                || type.isAnnotationPresent(JacksonAnnotationsInside.class)
                || type.getSimpleName().endsWith("Transient");
    }
}
