package dev.baton.testing.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a parameterized test once for each selected {@link BackEnd}.
 *
 * <p>By default, these are one Baton server and one Apache ZooKeeper server. {@code
 * -Dbaton.recipes.backends} overrides that with {@code all} or a list of {@link RealBackEnd}s, such as {@code
 * BATON_ENSEMBLE,APACHE_ENSEMBLE}.
 *
 * <p>If the class path provides a {@code BackEnd} as a service, the test runs on that one alone. This is how the
 * simulator reruns the recipe tests. The gate does so only for those with {@code @Tag("extended")}, because waiting
 * costs nothing there.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(OnBackEnds.Selection.class)
@ExtendWith(OnBackEnds.Interceptor.class)
public @interface OnBackEnds {
    /**
     * Whether {@code -Dbaton.full=true} also runs the test on both real ensembles. One quick test per recipe sets this.
     */
    boolean ensembles() default false;

    /** Whether to skip Apache ZooKeeper, because the test mostly waits or does not depend on the kind of server. */
    boolean slow() default false;

    /**
     * Whether the simulator can run the test. It cannot run other client libraries, which need real sockets, and its
     * proxy does not support {@code FaultProxy.loseReply}.
     */
    boolean simulated() default true;

    /** Whether the simulator must not inject random faults, because the test checks exact steps or durations. */
    boolean calm() default false;

    /** Selects the back ends of a test. */
    final class Selection implements ArgumentsProvider {
        private static final Optional<BackEnd> PROVIDED =
                ServiceLoader.load(BackEnd.class).findFirst();

        @Override
        public Stream<Arguments> provideArguments(ParameterDeclarations parameters, ExtensionContext context) {
            OnBackEnds test = context.getRequiredTestMethod().getAnnotation(OnBackEnds.class);
            return PROVIDED.isPresent()
                    ? Stream.of(Arguments.of(PROVIDED.get()))
                    : realBackEnds(test).map(Arguments::of);
        }

        private static Stream<RealBackEnd> realBackEnds(OnBackEnds test) {
            String names = System.getProperty("baton.recipes.backends", "");
            return switch (names) {
                case "" -> Stream.of(RealBackEnd.values()).filter(backEnd -> isSelected(backEnd, test));
                case "all" -> Stream.of(RealBackEnd.values());
                default -> Stream.of(names.split(",")).map(RealBackEnd::valueOf);
            };
        }

        private static boolean isSelected(RealBackEnd backEnd, OnBackEnds test) {
            return switch (backEnd) {
                case BATON -> true;
                case APACHE -> !test.slow();
                case APACHE_ENSEMBLE, BATON_ENSEMBLE ->
                    Boolean.getBoolean("baton.full") && test.ensembles() && !test.slow();
            };
        }
    }

    /** Lets a back end that is also an {@link InvocationInterceptor} run the test method itself. */
    final class Interceptor implements InvocationInterceptor {
        @Override
        public void interceptTestTemplateMethod(
                Invocation<Void> invocation, ReflectiveInvocationContext<Method> test, ExtensionContext context)
                throws Throwable {
            if (test.getArguments().get(0) instanceof InvocationInterceptor backEnd) {
                backEnd.interceptTestTemplateMethod(invocation, test, context);
            } else {
                invocation.proceed();
            }
        }
    }
}
