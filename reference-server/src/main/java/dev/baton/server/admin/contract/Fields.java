package dev.baton.server.admin.contract;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts between records and the fields of JSON objects. The component {@code serverId} is the field
 * {@code server_id}, and the constant {@code DISK_LOW} is {@code "disk-low"}.
 */
public final class Fields {
    /** Names a field that cannot be the name of a component. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Named {
        String value();
    }

    /** The components by field name. An answer can have 20,000 records, and looking them up is slow. */
    private static final ClassValue<Map<String, RecordComponent>> COMPONENTS = new ClassValue<>() {
        @Override
        protected Map<String, RecordComponent> computeValue(Class<?> type) {
            Map<String, RecordComponent> components = new LinkedHashMap<>();
            for (RecordComponent component : type.getRecordComponents()) {
                Named named = component.getAnnotation(Named.class);
                String name = component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
                components.put(named == null ? name : named.value(), component);
            }
            return components;
        }
    };

    private Fields() {}

    /** Returns the fields of a record, in a map that the caller may change. */
    public static Map<String, @Nullable Object> of(Record record) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        COMPONENTS.get(record.getClass()).forEach((name, component) -> {
            try {
                fields.put(name, encode(component.getAccessor().invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Cannot read " + component + " of " + record.getClass(), e);
            }
        });
        return fields;
    }

    private static @Nullable Object encode(@Nullable Object value) {
        if (value instanceof Record record) {
            return of(record);
        }
        if (value instanceof Collection<?> list) {
            return list.stream().map(Fields::encode).toList();
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> encoded = new LinkedHashMap<>();
            map.forEach((key, element) -> encoded.put(key, encode(element)));
            return encoded;
        }
        return value instanceof Enum<?> constant
                ? constant.name().toLowerCase(Locale.ROOT).replace('_', '-')
                : value;
    }

    /**
     * Returns the record for some fields. Since a newer server may have sent them, this ignores unknown fields, and
     * takes an unknown constant for null, or leaves it out of a list.
     *
     * @throws IllegalArgumentException if a field has the wrong type, or is missing and not {@code @Nullable}
     */
    public static <R> R to(Class<R> type, Map<?, ?> fields) {
        Map<String, RecordComponent> components = COMPONENTS.get(type);
        Object[] values = components.entrySet().stream()
                .map(entry -> {
                    Object value =
                            decode(fields.get(entry.getKey()), entry.getValue().getGenericType());
                    if (value == null && !entry.getValue().getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                        throw new IllegalArgumentException("the field " + entry.getKey() + " is missing or invalid");
                    }
                    return value;
                })
                .toArray();
        Class<?>[] types =
                components.values().stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot create " + type, e);
        }
    }

    /** Returns null if the value does not fit the type. */
    private static @Nullable Object decode(@Nullable Object value, Type type) {
        if (!(type instanceof Class<?> known)) {
            Type element = ((ParameterizedType) type).getActualTypeArguments()[0];
            return value instanceof List<?> list
                    ? list.stream()
                            .map(one -> decode(one, element))
                            .filter(Objects::nonNull)
                            .toList()
                    : null;
        }
        if (known.isRecord()) {
            return value instanceof Map<?, ?> map ? to(known, map) : null;
        }
        if (known.isEnum()) {
            return Arrays.stream(known.getEnumConstants())
                    .filter(constant -> Objects.equals(encode(constant), value))
                    .findFirst()
                    .orElse(null);
        }
        Class<?> boxed = MethodType.methodType(known).wrap().returnType();
        if (boxed == Integer.class && value instanceof Long number) {
            return number.intValue();
        }
        return boxed.isInstance(value) ? value : null;
    }
}
