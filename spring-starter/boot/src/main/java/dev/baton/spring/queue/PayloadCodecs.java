package dev.baton.spring.queue;

import dev.baton.bindings.json.internal.EmptyObjectCheck;
import dev.baton.bindings.json.internal.Jackson2PayloadMapper;
import dev.baton.bindings.json.internal.Jackson3PayloadMapper;
import dev.baton.bindings.json.internal.PayloadMapper;
import dev.baton.client.DataCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Serializes payloads with the application's JSON mapper. Thread-safe. */
final class PayloadCodecs {
    /** The mapper bean types, in order of preference. The first one excludes Spring Boot 4's XML mapper. */
    private static final List<String> MAPPERS = List.of(
            "tools.jackson.databind.json.JsonMapper",
            "tools.jackson.databind.ObjectMapper",
            "com.fasterxml.jackson.databind.ObjectMapper");

    private final ListableBeanFactory beans;

    /** Null until a payload needs it. */
    private volatile @Nullable PayloadMapper json;

    PayloadCodecs(ListableBeanFactory beans) {
        this.beans = beans;
    }

    byte[] encode(Object payload) {
        return of(payload.getClass()).encode(payload);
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
        PayloadMapper mapper = json(type);
        return DataCodec.of(
                payload -> call(() -> mapper.write(payload)),
                item -> Objects.requireNonNull(call(() -> mapper.read(item, type)), "the payload is null"));
    }

    /**
     * Checks that the mapper can create a payload, or the elements of one that is an array or a container of the JDK.
     *
     * @throws IllegalArgumentException if it cannot
     */
    void requireCreatable(ResolvableType type) {
        Class<?> raw = type.resolve(String.class);
        if (raw == String.class || raw.isPrimitive()) {
            return;
        }
        if (raw.isArray()) {
            requireCreatable(type.getComponentType());
        } else if (raw.getName().startsWith("java.")
                && (Collection.class.isAssignableFrom(raw)
                        || Map.class.isAssignableFrom(raw)
                        || raw == Optional.class)) {
            requireCreatable(type.getGeneric(Map.class.isAssignableFrom(raw) ? 1 : 0));
        } else {
            PayloadMapper mapper = json(raw);
            try {
                // Asking first keeps the application's constructors and deserializers from seeing an item that nobody
                // has sent. The attempt then gives the mapper's problem handlers their chance, and has the reason.
                if (mapper.lacksCreator(type.getType())) {
                    var unused = mapper.read("{}".getBytes(StandardCharsets.UTF_8), type.getType());
                }
            } catch (IOException | RuntimeException e) {
                String reason =
                        String.valueOf(e.getMessage()).lines().findFirst().orElse("");
                throw new IllegalArgumentException(
                        "the JSON mapper cannot create a " + raw.getName() + ": " + reason, e);
            }
        }
    }

    private PayloadMapper json(Type type) {
        PayloadMapper found = json;
        if (found == null) {
            found = findMapper(type);
            json = found;
        }
        return found;
    }

    private PayloadMapper findMapper(Type type) {
        for (String name : MAPPERS) {
            if (ClassUtils.isPresent(name, getClass().getClassLoader())) {
                Class<?> mapperType =
                        ClassUtils.resolveClassName(name, getClass().getClassLoader());
                Object mapper = beans.getBeanProvider(mapperType).getIfUnique();
                if (mapper != null) {
                    return name.startsWith("tools.")
                            ? Jackson3PayloadMapper.of(mapper)
                            : Jackson2PayloadMapper.of(mapper);
                }
            }
        }
        throw new IllegalStateException("a payload of type " + type.getTypeName() + " needs a JSON mapper, but the"
                + " application has no unique Jackson ObjectMapper bean. Add Spring Boot's starter for JSON, mark one"
                + " mapper as @Primary, or use String or byte[].");
    }

    private static <T extends @Nullable Object> T call(Callable<T> mapping) {
        try {
            return mapping.call();
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "the JSON mapper rejected the payload: " + EmptyObjectCheck.withRemedy(e.getMessage()), e);
        }
    }
}
