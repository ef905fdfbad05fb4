package dev.baton.bindings.json.internal;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The application's JSON mapper. Jackson 2 and 3 have separate packages, and neither has to be on the class path. */
public interface PayloadMapper {
    /** Writes a payload, and passes each of its objects to an {@link EmptyObjectCheck} just before the closing brace. */
    byte[] write(Object payload) throws IOException;

    @Nullable
    Object read(byte[] item, Type type) throws IOException;

    /**
     * Returns the names of a class's properties, if all of them are booleans that it has no setter or creator
     * parameter for.
     *
     * @return null if the class has any other property, or a serializer of its own
     */
    @Nullable
    Set<String> onlyReadOnlyBooleans(Class<?> type) throws IOException;

    /** Returns the name of the property that has the type ID of a class, or null if it has none. */
    @Nullable
    String typeIdName(Class<?> type) throws IOException;

    /** Returns whether the mapper knows no constructor, factory method, builder, subtype or deserializer for a type. */
    boolean lacksCreator(Type type) throws IOException;
}
