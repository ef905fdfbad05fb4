package dev.baton.spring.lock;

import dev.baton.spring.annotation.ClusterLock;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.Ternary;
import org.springframework.util.ObjectUtils;

/**
 * Converts {@link ClusterLock} keys to text, which becomes part of the lock path. Only types whose text is the same for
 * the same data in every call and on every instance are allowed. Otherwise each caller would get its own lock.
 */
final class LockKeys {
    static final String COLLECTION_REMEDY =
            "To lock each element of a collection, use keys instead of key. For one lock"
                    + " on several values, write them out, as in {#country, #phone}.";

    private static final Set<Class<?>> VALUE_TYPES = Set.of(
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            UUID.class,
            Instant.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            Year.class,
            YearMonth.class,
            MonthDay.class,
            Duration.class,
            Period.class);

    private LockKeys() {}

    /**
     * Returns the text of a key.
     *
     * @throws IllegalArgumentException if the key is null or its type is not allowed
     */
    static String textOf(@Nullable Object key) {
        if (key == null) {
            throw new IllegalArgumentException("the key is or contains null");
        }
        if (key instanceof Enum<?> constant) {
            return constant.name(); // toString() may be overridden, for example to translate the name
        }
        if (key instanceof List<?> parts) {
            return parts.stream().map(LockKeys::textOf).toList().toString();
        }
        if (key instanceof CharSequence || VALUE_TYPES.contains(key.getClass())) {
            return key.toString();
        }
        throw new IllegalArgumentException(key.getClass().getTypeName()
                + " is not allowed in a key. Use text, a whole number, a UUID, an enum, or a java.time value without a"
                + " zone. To use the value inside an object, write for example #id.value,"
                + " or id.value() in code.");
    }

    /**
     * Returns the text of a key that an expression has produced. A list from elsewhere is refused, because its author
     * may expect {@code [a, b]} to exclude {@code [b, a]} or {@code [b, c]}.
     */
    static String textOf(@Nullable Object key, SpelNode expression) {
        if (!listsAreWrittenOut(key, expression)) {
            throw new IllegalArgumentException("the key is or contains a collection. " + COLLECTION_REMEDY);
        }
        return textOf(key);
    }

    private static boolean listsAreWrittenOut(@Nullable Object key, SpelNode node) {
        if (!(key instanceof Collection<?> parts)) {
            return true;
        }
        IntStream children = IntStream.range(0, node.getChildCount());
        if (node instanceof InlineList) {
            return parts instanceof List<?> list
                    && list.size() == node.getChildCount()
                    && children.allMatch(i -> listsAreWrittenOut(list.get(i), node.getChild(i)));
        }
        // The value does not tell which branch was taken, as in: #a < #b ? {#a, #b} : {#b, #a}
        return node instanceof Ternary && children.anyMatch(i -> listsAreWrittenOut(key, node.getChild(i)));
    }

    /** Returns the texts for one expression of {@code keys}: one for each element of a collection or an array. */
    static List<String> textsOf(@Nullable Object keys) {
        if (keys instanceof Collection<?> elements) {
            return elements.stream().map(LockKeys::textOf).toList();
        }
        // A byte[] is a binary id rather than a list of ids.
        return ObjectUtils.isArray(keys) && !(keys instanceof byte[])
                ? textsOf(Arrays.asList(ObjectUtils.toObjectArray(keys)))
                : List.of(textOf(keys));
    }
}
