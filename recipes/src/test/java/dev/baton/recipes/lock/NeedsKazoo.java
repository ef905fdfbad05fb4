package dev.baton.recipes.lock;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Marks tests that need Python's kazoo. Without kazoo, the report lists each of these tests as skipped, with the
 * reason.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsKazoo.Condition.class)
public @interface NeedsKazoo {
    /** Decides per test, not per class, so that the report counts every test. */
    final class Condition implements ExecutionCondition {
        private static final String NOT_RUN =
                "not run: kazoo is not installed for /usr/bin/python3. On Debian: apt-get install python3-kazoo";

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            if (context.getTestMethod().isEmpty() || Kazoo.isInstalled()) {
                return ConditionEvaluationResult.enabled("kazoo is there, or this is no test");
            }
            // The test report contains this line too, but it is easy to miss there.
            System.out.println(
                    context.getRequiredTestClass().getSimpleName() + "." + context.getDisplayName() + " " + NOT_RUN);
            return ConditionEvaluationResult.disabled(NOT_RUN);
        }
    }
}
