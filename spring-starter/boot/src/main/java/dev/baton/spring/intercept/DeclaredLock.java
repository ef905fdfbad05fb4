package dev.baton.spring.intercept;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/**
 * A lock, an election or a job that a bean's code names, in a form that can be compared before any call is made.
 *
 * @param key the key's expression, with the IDs of a call's values in place of the parameters; empty if there is no key
 * @param description names the lock as the source does, for messages
 */
record DeclaredLock(String name, String key, String description) {
    /** Stands for a name or a part of a key that equals no other. */
    static final String UNKNOWN = "#?";

    /** A variable, or a property of the root object that differs between methods. */
    private static final Pattern VARIABLE = Pattern.compile("#([\\p{L}\\w$]+)|(?<![\\w.'])(method(Name)?|args)\\b");

    /** Returns the locks of a call, given its receiver and its arguments. */
    static List<DeclaredLock> of(
            ConfigurableBeanFactory beans,
            Method method,
            Class<? extends Annotation> annotation,
            List<Value> operands) {
        List<DeclaredLock> locks = new ArrayList<>();
        for (Annotation found : Annotated.all(method, annotation)) {
            Map<String, ?> attributes = AnnotationUtils.getAnnotationAttributes(found);
            String name = Annotated.resolve(
                    beans, String.valueOf(attributes.get(attributes.containsKey("name") ? "name" : "value")));
            String[] keys = attributes.get("keys") instanceof String[] several && several.length > 0
                    ? several
                    : new String[] {attributes.get("key") instanceof String one ? one : ""};
            for (String key : keys) {
                String bound = key.isEmpty() ? "" : bind(key, method, operands);
                locks.add(new DeclaredLock(name, bound, "'" + name + "'" + (key.isEmpty() ? "" : " for " + key)));
            }
        }
        return locks;
    }

    private static String bind(String key, Method method, List<Value> operands) {
        SpelNode expression = new SpelExpressionParser().parseRaw(key).getAST();
        if (expression instanceof Literal literal) {
            return quote(
                    Value.ofConstant(String.valueOf(literal.getLiteralValue().getValue()))
                            .id());
        }
        return VARIABLE.matcher(expression.toStringAST().replace("#root.", "")).replaceAll(variable -> {
            int index = Annotated.parameterIndex(method, String.valueOf(variable.group(1)));
            return Matcher.quoteReplacement(
                    index < 0 ? UNKNOWN : quote(operands.get(index + 1).id()));
        });
    }

    /** Returns a lock of {@code LockTemplate}, given its name if that is a constant, and the ID of its key if it has one. */
    static DeclaredLock ofTemplate(@Nullable String name, String key) {
        return name == null
                ? new DeclaredLock(UNKNOWN, "", "a lock of LockTemplate whose name is not a constant")
                : new DeclaredLock(
                        name,
                        key.isEmpty() ? "" : quote(key),
                        "'" + name + "'" + (key.isEmpty() ? "" : " for the key that LockTemplate gets"));
    }

    private static String quote(String id) {
        return "{" + id + "}";
    }

    boolean uses(String id) {
        return key.contains(quote(id));
    }

    boolean isAmong(List<DeclaredLock> held) {
        return !key.contains(UNKNOWN)
                && held.stream().anyMatch(other -> other.name.equals(name) && other.key.equals(key));
    }
}
