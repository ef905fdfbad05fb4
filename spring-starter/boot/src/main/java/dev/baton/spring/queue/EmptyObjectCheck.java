package dev.baton.spring.queue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Refuses an object that has data, but for which the mapper writes nothing, or only computed booleans such as {@code
 * isValid()}. Jackson itself refuses only a class without any property or annotation, and each Kotlin class has an
 * annotation. Thread-safe.
 */
final class EmptyObjectCheck extends ClassValue<EmptyObjectCheck.Shape> {
    static final String REMEDY = "add getters, or make it a record";

    private final PayloadMapper mapper;

    /**
     * What the mapper does with a class.
     *
     * @param lostFields empty if the class has a property that can carry data
     */
    record Shape(
            List<Field> lostFields,
            Set<String> booleans,
            @Nullable String typeId) {}

    EmptyObjectCheck(PayloadMapper mapper) {
        this.mapper = mapper;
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
        Shape shape = get(written.getClass());
        // Any other name comes from a serializer that the enclosing class has chosen, or from a module.
        if (lastName == null || shape.booleans().contains(lastName) || lastName.equals(shape.typeId())) {
            for (Field field : shape.lostFields()) {
                if (!ObjectUtils.isEmpty(ReflectionUtils.getField(field, written))) {
                    throw new IllegalArgumentException("an object of type "
                            + written.getClass().getName() + " would be stored without its field " + field.getName()
                            + "; " + REMEDY + ", or make the field transient if it is not to be sent");
                }
            }
        }
    }

    @Override
    protected Shape computeValue(Class<?> type) {
        try {
            Set<String> booleans = mapper.onlyReadOnlyBooleans(type);
            List<Field> fields = new ArrayList<>();
            ReflectionUtils.doWithFields(type, fields::add, field -> !Modifier.isStatic(field.getModifiers()));
            // A boolean that returns a field is not computed.
            if (booleans == null
                    || (!booleans.isEmpty()
                            && fields.stream().anyMatch(field -> isBoolean(field) && hasGetter(type, field)))) {
                return new Shape(List.of(), Set.of(), null);
            }
            // Nor need the others be: a getter may return a field with another name, such as mEnabled.
            fields.removeIf(field -> (!booleans.isEmpty() && isBoolean(field))
                    || isLeftOutOnPurpose(type, field)
                    || !field.trySetAccessible());
            return new Shape(fields, booleans, mapper.typeIdName(type));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isBoolean(Field field) {
        return ClassUtils.isAssignable(Boolean.class, field.getType());
    }

    /** Lombok and Kotlin give the field isEnabled a getter of the same name. */
    private static boolean hasGetter(Class<?> type, Field field) {
        String property = StringUtils.capitalize(field.getName().replaceFirst("^is(?=\\p{Lu})", ""));
        return ClassUtils.hasMethod(type, "get" + property) || ClassUtils.hasMethod(type, "is" + property);
    }

    private static boolean isLeftOutOnPurpose(Class<?> type, Field field) {
        return Modifier.isTransient(field.getModifiers())
                || field.isSynthetic()
                || field.getAnnotations().length > 0
                || hasGetter(type, field) // the mapper skips a public getter only if it is told to
                || MergedAnnotations.from(type, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(
                                "com.fasterxml.jackson.annotation.JsonIgnoreProperties")
                        .anyMatch(ignored ->
                                List.of(ignored.getStringArray("value")).contains(field.getName()));
    }
}
