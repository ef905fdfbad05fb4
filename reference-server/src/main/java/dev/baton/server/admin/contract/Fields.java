package dev.baton.server.admin.contract;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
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
        return switch (value) {
            case Record record -> of(record);
            case Collection<?> list -> list.stream().map(Fields::encode).toList();
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> encoded = new LinkedHashMap<>();
                map.forEach((key, element) -> encoded.put(key, encode(element)));
                yield encoded;
            }
            case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
            case null, default -> value;
        };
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
        return switch (value) {
            case List<?> list
            when type instanceof ParameterizedType generic ->
                list.stream()
                        .map(element -> decode(element, generic.getActualTypeArguments()[0]))
                        .filter(Objects::nonNull)
                        .toList();
            case Map<?, ?> map when type instanceof Class<?> known && known.isRecord() -> to(known, map);
            case String label
            when type instanceof Class<?> known && known.isEnum() ->
                Arrays.stream(known.getEnumConstants())
                        .filter(constant -> label.equals(encode(constant)))
                        .findFirst()
                        .orElse(null);
            case String text when type == String.class -> text;
            case Boolean flag when type == boolean.class || type == Boolean.class -> flag;
            case Long number when type == long.class || type == Long.class -> number;
            case Long number when type == int.class || type == Integer.class -> number.intValue();
            case null, default -> null;
        };
    }
}
