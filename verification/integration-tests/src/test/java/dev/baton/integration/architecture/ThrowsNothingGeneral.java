package dev.baton.integration.architecture;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Arrays;
import java.util.Set;

/**
 * Checks that a method does not declare Exception or Throwable. Declaring a type variable is allowed, since the
 * caller's function determines the actual type. The check uses reflection for that case, because the erased signature
 * shows only the variable's bound. The method of a functional interface is exempt, because the application implements
 * it and Baton calls it.
 */
final class ThrowsNothingGeneral extends ArchCondition<JavaMethod> {
    private static final Set<String> GENERAL = Set.of("java.lang.Exception", "java.lang.Throwable");

    ThrowsNothingGeneral() {
        super("throw neither Exception nor Throwable");
    }

    @Override
    public void check(JavaMethod method, ConditionEvents events) {
        boolean ok = method.getModifiers().contains(JavaModifier.BRIDGE)
                || method.getModifiers().contains(JavaModifier.ABSTRACT)
                        && method.getOwner().isAnnotatedWith(FunctionalInterface.class)
                || method.getExceptionTypes().stream().noneMatch(type -> GENERAL.contains(type.getName()))
                || Arrays.stream(method.reflect().getGenericExceptionTypes())
                        .noneMatch(type -> GENERAL.contains(type.getTypeName()));
        events.add(
                new SimpleConditionEvent(method, ok, method.getFullName() + " throws " + method.getExceptionTypes()));
    }
}
