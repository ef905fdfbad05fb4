package dev.baton.spring.intercept;

import dev.baton.spring.intercept.MethodBody.Call;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is known about a value before the application runs. An array counts as each of its elements.
 *
 * @param id is the same for two values only if they are certainly equal
 * @param mayBeBean whether it can be the bean itself, rather than its proxy or any other object
 * @param closures the closures that it can be
 * @param wrapped the closures that other code may have put into it, as into a list of tasks or a publisher
 */
record Value(String id, boolean mayBeBean, Set<Closure> closures, Set<Closure> wrapped) {
    static final Value NOTHING = of(DeclaredLock.UNKNOWN);
    static final Value BEAN = new Value("this", true, Set.of(), Set.of());

    /** A lambda, a method reference, or an instance of a nested class. Compared by identity, since closures nest. */
    static final class Closure {
        /** The method that a lambda runs, or the constructor of an instance. */
        final Call target;

        /** The name of the method that a lambda implements. Empty for an instance. */
        final String method;

        final List<Value> captured;

        /** Whether it may lead to a call of an annotated method. */
        final boolean relevant;

        Closure(Call target, String method, List<Value> captured, boolean relevant) {
            this.relevant = relevant;
            this.target = target;
            this.method = method;
            this.captured = captured;
        }
    }

    static Value of(String id) {
        return new Value(id, false, Set.of(), Set.of());
    }

    static Value ofConstant(Object constant) {
        return of("=" + constant);
    }

    /** Returns the text of a constant, or null for any other value. */
    @Nullable
    String constant() {
        return id.startsWith("=") ? id.substring(1) : null;
    }

    Value withId(String other) {
        return new Value(other, mayBeBean, closures, wrapped);
    }

    boolean isRelevant() {
        return Stream.concat(closures.stream(), wrapped.stream()).anyMatch(closure -> closure.relevant);
    }

    boolean hasCode() {
        return !closures.isEmpty() || !wrapped.isEmpty();
    }

    /** Returns a value with this ID that can also be whatever the other one can be. */
    Value or(Value other) {
        return new Value(
                id, mayBeBean || other.mayBeBean, union(closures, other.closures), union(wrapped, other.wrapped));
    }

    Value wrapping(Set<Closure> more) {
        return new Value(id, mayBeBean, closures, union(wrapped, more));
    }

    private static Set<Closure> union(Set<Closure> one, Set<Closure> other) {
        if (one.containsAll(other)) {
            return one;
        }
        Set<Closure> both = new LinkedHashSet<>(one);
        both.addAll(other);
        return both;
    }
}
