package dev.baton.spring.queue;

import dev.baton.client.DataCodec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Serializes payloads with the application's JSON mapper. Jackson 2 and 3 have the same methods in different packages, so
 * reflection serves both, and neither has to be on the class path.
 */
final class PayloadCodecs {
    /** The mapper bean types, in order of preference. The first one excludes Spring Boot 4's XML mapper. */
    private static final List<String> MAPPERS = List.of(
            "tools.jackson.databind.json.JsonMapper",
            "tools.jackson.databind.ObjectMapper",
            "com.fasterxml.jackson.databind.ObjectMapper");

    private static final int TYPE_ID_BYTES_MAX = 300;
    private static final Pattern ONE_TEXT = Pattern.compile("\\{\\s*\"[^\"]*\"\\s*:\\s*\"[^\"]*\"\\s*}");
    private static final String REMEDY = "add getters, or make it a record";

    private final ListableBeanFactory beans;

    private final ClassValue<DataCodec<Object>> byClass = new ClassValue<>() {
        @Override
        protected DataCodec<Object> computeValue(Class<?> type) {
            return of(type);
        }
    };

    PayloadCodecs(ListableBeanFactory beans) {
        this.beans = beans;
    }

    byte[] encode(Object payload) {
        Class<?> type = payload.getClass();
        byte[] item = byClass.get(type).encode(payload);
        // Jackson does not refuse a class that has any annotation, as each Kotlin class has.
        if (!type.isRecord() && hasNoContent(item, type) && hasNoGetter(type)) {
            ReflectionUtils.doWithFields(type, field -> {
                boolean data = !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers());
                if (data
                        && field.getAnnotations().length == 0
                        && field.trySetAccessible()
                        && !ObjectUtils.isEmpty(field.get(payload))) {
                    throw new IllegalArgumentException("a payload of type " + type.getName()
                            + " would be stored without its field " + field.getName() + "; " + REMEDY);
                }
            });
        }
        return item;
    }

    /** Returns whether the item is an empty object, or has only the id of a polymorphic type. */
    private static boolean hasNoContent(byte[] item, Class<?> type) {
        String json = item.length <= TYPE_ID_BYTES_MAX ? new String(item, StandardCharsets.UTF_8) : "";
        return json.equals("{}")
                || json.equals("{ }") // with a pretty printer
                || (ONE_TEXT.matcher(json).matches()
                        && MergedAnnotations.from(type, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                                .isPresent("com.fasterxml.jackson.annotation.JsonTypeInfo"));
    }

    private static boolean hasNoGetter(Class<?> type) {
        return Arrays.stream(BeanUtils.getPropertyDescriptors(type))
                .allMatch(property ->
                        property.getReadMethod() == null || property.getName().equals("class"));
    }

    /**
     * Returns the codec for a type, which may be generic.
     *
     * @throws IllegalStateException if the type needs a JSON mapper and the application has none
     */
    @SuppressWarnings("unchecked") // callers pass only values of this type
    DataCodec<Object> of(Type type) {
        if (type == byte[].class) {
            return DataCodec.of(value -> ((byte[]) value).clone(), bytes -> bytes);
        }
        if (type == String.class) {
            return (DataCodec<Object>) (DataCodec<?>) DataCodec.utf8();
        }
        for (String name : MAPPERS) {
            if (ClassUtils.isPresent(name, getClass().getClassLoader())) {
                Class<?> mapperType =
                        ClassUtils.resolveClassName(name, getClass().getClassLoader());
                Object mapper = beans.getBeanProvider(mapperType).getIfUnique();
                if (mapper != null) {
                    return json(mapperType, mapper, type);
                }
            }
        }
        throw new IllegalStateException("a payload of type " + type.getTypeName() + " needs a JSON mapper, but the"
                + " application has no unique Jackson ObjectMapper bean. Add Spring Boot's starter for JSON, mark one"
                + " mapper as @Primary, or use String or byte[].");
    }

    private static DataCodec<Object> json(Class<?> mapperType, Object mapper, Type type) {
        Method construct = ClassUtils.getMethod(mapperType, "constructType", Type.class);
        boolean jackson3 = mapperType.getName().startsWith("tools.");
        Object writer = jackson3 ? strictWriter(mapperType, mapper) : mapper;
        Method write =
                ClassUtils.getMethod(jackson3 ? writer.getClass() : mapperType, "writeValueAsBytes", Object.class);
        Method read = ClassUtils.getMethod(mapperType, "readValue", byte[].class, construct.getReturnType());
        Object javaType = call(construct, mapper, type);
        return DataCodec.of(value -> (byte[]) call(write, writer, value), bytes -> call(read, mapper, bytes, javaType));
    }

    /**
     * Returns a writer that refuses an object without properties, which Jackson 3 would store as <code>{}</code>. Jackson
     * 2 refuses it unless the application has decided otherwise.
     */
    private static Object strictWriter(Class<?> mapperType, Object mapper) {
        Class<?> features =
                ClassUtils.resolveClassName("tools.jackson.databind.SerializationFeature", mapperType.getClassLoader());
        Object feature = call(ClassUtils.getMethod(features, "valueOf", String.class), features, "FAIL_ON_EMPTY_BEANS");
        return call(ClassUtils.getMethod(mapperType, "writer", features), mapper, feature);
    }

    private static Object call(Method method, Object target, Object... arguments) {
        try {
            return Objects.requireNonNull(method.invoke(target, arguments), "the payload is null");
        } catch (InvocationTargetException e) {
            // Jackson advises disabling FAIL_ON_EMPTY_BEANS, which would lose the payload's fields.
            String problem = String.valueOf(e.getTargetException().getMessage())
                    .replaceFirst("to avoid exception, disable [^)]*", REMEDY);
            throw new IllegalArgumentException("the JSON mapper rejected the payload: " + problem, e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
