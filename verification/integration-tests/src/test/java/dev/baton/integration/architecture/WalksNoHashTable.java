package dev.baton.integration.architecture;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a class that creates an unordered hash table never iterates over a map or set.
 *
 * <p>The check is coarse, since a variable's type can hide the implementation. A class that needs both can use an
 * ordered table.
 */
final class WalksNoHashTable extends ArchCondition<JavaClass> {
    /** Maps each unordered collection class to the interface through which code may iterate over it. */
    private static final Map<String, String> UNORDERED = Map.of(
            "java.util.HashMap", "java.util.Map",
            "java.util.IdentityHashMap", "java.util.Map",
            "java.util.WeakHashMap", "java.util.Map",
            "java.util.Hashtable", "java.util.Map",
            "java.util.HashSet", "java.util.Set");

    private static final Set<String> WALKS =
            Set.of("entrySet", "keySet", "values", "forEach", "iterator", "stream", "removeIf", "replaceAll");

    WalksNoHashTable() {
        super("not iterate over an unordered hash table");
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
        Set<String> made = new HashSet<>();
        for (JavaConstructorCall call : type.getConstructorCallsFromSelf()) {
            String behind = UNORDERED.get(call.getTargetOwner().getName());
            if (behind != null) {
                made.add(behind);
            }
        }
        for (JavaAccess<?> access : type.getAccessesFromSelf()) {
            String owner = access.getTargetOwner().getName();
            boolean walks = WALKS.contains(access.getName()) && (UNORDERED.containsKey(owner) || made.contains(owner));
            events.add(new SimpleConditionEvent(access, !walks, access.getDescription()));
        }
    }
}
