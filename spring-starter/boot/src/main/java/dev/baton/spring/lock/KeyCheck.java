package dev.baton.spring.lock;

import dev.baton.spring.annotation.ClusterLock;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Rejects unusable {@link ClusterLock} keys. The string form of a key becomes part of the lock path, so it must be the
 * same for the same data in every call and on every instance. Otherwise each caller would get its own lock.
 */
final class KeyCheck {
    static final String ADVICE = "Use an identifier as the key, such as a string, a number or a UUID: #order.id.";

    /** Matches the output of {@code Object.toString()} for an array or a class in a package, within a longer string. */
    private static final Pattern IDENTITY =
            Pattern.compile("(\\[[A-Z]|\\w\\.[A-Z][\\w$]*+;?)@[0-9a-f]{4,8}(?![\\w.-])");

    private static final Pattern INDEXED_PARAMETER = Pattern.compile("[ap](\\d{1,3})");

    private final Method method;
    private final Class<?> beanType;
    private final List<@Nullable String> parameters;

    private KeyCheck(Method method, Class<?> beanType, @Nullable String @Nullable [] parameters) {
        this.method = method;
        this.beanType = beanType;
        this.parameters = parameters == null ? List.of() : Arrays.asList(parameters);
    }

    /**
     * Checks an expression, as far as the declared types allow.
     *
     * @param parameters the names of the method's parameters, or null if they are not known
     * @throws IllegalArgumentException if the key is unusable; the message says why
     */
    static void checkExpression(
            SpelNode key, Method method, Class<?> beanType, @Nullable String @Nullable [] parameters) {
        KeyCheck check = new KeyCheck(method, beanType, parameters);
        check.checkVariables(key);
        check.checkOperand(key);
    }

    /** Rejects unknown variables. They evaluate to null, which concatenation would turn into the string "null". */
    private void checkVariables(SpelNode node) {
        if (node instanceof VariableReference) {
            typeOfVariable(node.toStringAST().substring(1));
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            checkVariables(node.getChild(i));
        }
    }

    private void checkOperand(SpelNode node) {
        if (node instanceof OpPlus || node instanceof InlineList) {
            for (int i = 0; i < node.getChildCount(); i++) {
                checkOperand(node.getChild(i));
            }
            return;
        }
        if (node instanceof VariableReference) {
            checkContents(typeOfVariable(node.toStringAST().substring(1)), new HashSet<>());
            return;
        }
        Class<?> type = ClusterLockInterceptor.Root.class;
        if (node instanceof CompoundExpression) {
            for (int i = 0; i < node.getChildCount(); i++) {
                type = typeOf(node.getChild(i), type);
            }
        } else {
            type = typeOf(node, type);
        }
        checkType(type);
    }

    /** Returns the declared type of one step of an expression, or {@code Object} if it is not known. */
    private Class<?> typeOf(SpelNode step, Class<?> owner) {
        if (step instanceof VariableReference) {
            return typeOfVariable(step.toStringAST().substring(1)).toClass();
        }
        if (step instanceof PropertyOrFieldReference property && !owner.isArray() && owner != Class.class) {
            return typeOfProperty(owner, property.getName());
        }
        if (step instanceof MethodReference call && call.getChildCount() == 0) {
            if (call.getName().equals("toString")) {
                checkType(owner);
            } else if (call.getName().equals("hashCode") && (isConcrete(owner) || owner.isArray())) {
                require(!isInherited(owner, "hashCode"), owner, "does not override hashCode()");
            }
            Method called = ReflectionUtils.findMethod(owner, call.getName());
            return called == null ? Object.class : called.getReturnType();
        }
        return Object.class;
    }

    private ResolvableType typeOfVariable(String name) {
        if (name.equals("root")) {
            return ResolvableType.forClass(ClusterLockInterceptor.Root.class);
        }
        if (name.equals("this")) {
            return ResolvableType.NONE;
        }
        Matcher indexed = INDEXED_PARAMETER.matcher(name);
        int index = parameters.indexOf(name);
        if (index < 0 && indexed.matches()) {
            index = Integer.parseInt(indexed.group(1));
        }
        if (index < 0 || index >= method.getParameterCount()) {
            throw new IllegalArgumentException(
                    parameters.isEmpty() && method.getParameterCount() > 0
                            ? "the parameter names are not available; compile with -parameters, or use #p0 for the"
                                    + " first parameter"
                            : "the method has no parameter " + name + ", only " + parameters);
        }
        return ResolvableType.forMethodParameter(method, index, beanType);
    }

    private static Class<?> typeOfProperty(Class<?> owner, String name) {
        String capitalized = StringUtils.capitalize(name);
        for (String accessor : List.of("get" + capitalized, "is" + capitalized, "get" + name, name)) {
            Method getter = ReflectionUtils.findMethod(owner, accessor);
            if (getter != null) {
                return getter.getReturnType();
            }
        }
        if (owner == ClusterLockInterceptor.Root.class) {
            throw new IllegalArgumentException(
                    name + " is not a property of #root; write #" + name + " for a parameter");
        }
        // a subclass may have the property; if not, the call fails at run time
        Field field = ReflectionUtils.findField(owner, name);
        return field == null ? Object.class : field.getType();
    }

    private static void checkType(Class<?> type) {
        checkContents(ResolvableType.forClass(type), new HashSet<>());
    }

    /** Checks a type and, recursively, the types that contribute to its string form. */
    private static void checkContents(ResolvableType type, Set<Type> seen) {
        if (!seen.add(type.getType())) {
            return;
        }
        Class<?> raw = type.toClass();
        checkStringForm(raw);
        if (raw == Optional.class || (raw.isInterface() && Collection.class.isAssignableFrom(raw))) {
            checkContents(type.getGeneric(), seen);
        } else if (hasGeneratedToString(raw)) {
            // Unlike getRecordComponents(), this does not fail in a native image that lacks reflection hints.
            for (Field field : raw.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    checkContents(ResolvableType.forField(field, type), seen);
                }
            }
        }
    }

    /**
     * Returns whether a record has the compiler-generated {@code toString()}, which is final. A handwritten one may
     * omit components.
     */
    private static boolean hasGeneratedToString(Class<?> type) {
        Method method = ReflectionUtils.findMethod(type, "toString");
        return type.isRecord() && method != null && Modifier.isFinal(method.getModifiers());
    }

    private static void checkStringForm(Class<?> type) {
        require(!type.isArray(), type, "is an array, whose toString() depends on its identity");
        require(
                !(Set.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))
                        || EnumSet.class.isAssignableFrom(type)
                        || EnumMap.class.isAssignableFrom(type)
                        || SortedSet.class.isAssignableFrom(type)
                        || SortedMap.class.isAssignableFrom(type),
                type,
                "has no defined order");
        require(
                !Date.class.isAssignableFrom(type) && !Calendar.class.isAssignableFrom(type),
                type,
                "has a toString() that depends on the time zone of the instance");
        require(
                !MergedAnnotations.from(type, MergedAnnotations.SearchStrategy.SUPERCLASS)
                        .isPresent("jakarta.persistence.Entity"),
                type,
                "is an entity, whose toString() can change with its state");
        require(!isConcrete(type) || !isInherited(type, "toString"), type, "does not override toString()");
    }

    private static boolean isConcrete(Class<?> type) {
        return type != Object.class && !Modifier.isAbstract(type.getModifiers());
    }

    /** Returns whether a type inherits the named identity-based method from {@code Object} or {@code Enum}. */
    private static boolean isInherited(Class<?> type, String name) {
        Method method = ReflectionUtils.findMethod(type, name);
        Class<?> owner = method == null ? null : method.getDeclaringClass();
        return owner == Object.class || (owner == Enum.class && name.equals("hashCode"));
    }

    private static void require(boolean condition, Class<?> type, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(type.getTypeName() + " " + otherwise);
        }
    }

    /**
     * Returns the string form of a key.
     *
     * @param expression the expression that produced the value
     * @throws IllegalArgumentException if the key is unusable; the message says why
     */
    static String textOf(Object key, String expression) {
        checkValue(key);
        String text = key.toString();
        // A string argument is application data and may look like anything. But a string built by toString() or by the
        // expression can embed an object that the type checks did not see.
        boolean composed =
                !(key instanceof CharSequence) || expression.contains("+") || expression.contains("toString");
        if (composed && text.indexOf('@') >= 0 && IDENTITY.matcher(text).find()) {
            throw new IllegalArgumentException("its string form " + text + " contains an identity hash code");
        }
        return text;
    }

    private static void checkValue(@Nullable Object value) {
        if (value == null || value instanceof String || value instanceof Number) {
            return;
        }
        require(value.getClass() != Object.class, Object.class, "does not override toString()");
        checkType(value.getClass());
        if (value instanceof Collection<?> elements) {
            elements.forEach(KeyCheck::checkValue);
        } else if (value instanceof Map<?, ?> map) {
            map.keySet().forEach(KeyCheck::checkValue);
            map.values().forEach(KeyCheck::checkValue);
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(KeyCheck::checkValue);
        }
    }
}
