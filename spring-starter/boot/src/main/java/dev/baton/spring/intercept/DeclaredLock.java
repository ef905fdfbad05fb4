package dev.baton.spring.intercept;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.asm.Type;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.annotation.AnnotationUtils;

/**
 * A lock, an election or a job that an annotation names, in a form that can be compared before any call is made.
 *
 * @param key the key's expression, with the values of a call in place of the parameters; empty if there is no key
 */
record DeclaredLock(String name, String key) {
    /** Stands for a value that only the running application knows. */
    static final String UNKNOWN = "#?";

    /** A variable, or a property of the root object that differs between methods. */
    private static final Pattern VARIABLE = Pattern.compile("#([\\p{L}\\w$]+)|(?<![\\w.'])(method(Name)?|args)\\b");

    /** Returns the locks of a call, given the values in the slots of its receiver and its first arguments. */
    static List<DeclaredLock> of(
            ConfigurableBeanFactory beans, Method method, Class<? extends Annotation> annotation, List<String> slots) {
        List<DeclaredLock> locks = new ArrayList<>();
        for (Annotation found : Annotated.all(method, annotation)) {
            Map<String, ?> attributes = AnnotationUtils.getAnnotationAttributes(found);
            String name = String.valueOf(attributes.get(attributes.containsKey("name") ? "name" : "value"));
            String[] keys = attributes.get("keys") instanceof String[] several && several.length > 0
                    ? several
                    : new String[] {attributes.get("key") instanceof String one ? one : ""};
            for (String key : keys) {
                String bound = VARIABLE.matcher(key.strip())
                        .replaceAll(variable -> Matcher.quoteReplacement(valueOf(variable.group(1), method, slots)));
                locks.add(new DeclaredLock(Annotated.resolve(beans, name), bound));
            }
        }
        return locks;
    }

    private static String valueOf(String variable, Method method, List<String> slots) {
        int index = Annotated.parameterIndex(method, String.valueOf(variable));
        int slot = 1;
        for (int i = 0; i < index; i++) {
            slot += Type.getType(method.getParameterTypes()[i]).getSize();
        }
        return index >= 0 && slot < slots.size() ? slots.get(slot) : UNKNOWN;
    }

    static boolean isSlot(String value) {
        return value.matches("#\\d+");
    }

    boolean isAmong(List<DeclaredLock> held) {
        return !key.contains(UNKNOWN) && held.contains(this);
    }

    /** Returns false if each held lock has another name, or takes its key from another parameter, or only one has a key. */
    boolean mayBeAmong(List<DeclaredLock> held) {
        return held.stream()
                .filter(other -> other.name.equals(name) && other.key.isEmpty() == key.isEmpty())
                .anyMatch(other -> other.equals(this) || !isSlot(other.key) || !isSlot(key));
    }
}
