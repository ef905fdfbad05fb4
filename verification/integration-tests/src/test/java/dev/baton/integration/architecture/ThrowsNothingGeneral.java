package dev.baton.integration.architecture;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Arrays;
import java.util.Set;

/**
 * Checks that the throws clause of a method names neither Exception nor Throwable. It can have a type variable, since
 * the caller's function determines that type. Bytecode has only the bound of the variable.
 */
final class ThrowsNothingGeneral extends ArchCondition<JavaMethod> {
    private static final Set<String> GENERAL = Set.of("java.lang.Exception", "java.lang.Throwable");

    ThrowsNothingGeneral() {
        super("throw neither Exception nor Throwable");
    }

    @Override
    public void check(JavaMethod method, ConditionEvents events) {
        boolean ok = method.getModifiers().contains(JavaModifier.BRIDGE)
                || method.getExceptionTypes().stream().noneMatch(type -> GENERAL.contains(type.getName()))
                || Arrays.stream(method.reflect().getGenericExceptionTypes())
                        .noneMatch(type -> GENERAL.contains(type.getTypeName()));
        events.add(
                new SimpleConditionEvent(method, ok, method.getFullName() + " throws " + method.getExceptionTypes()));
    }
}
