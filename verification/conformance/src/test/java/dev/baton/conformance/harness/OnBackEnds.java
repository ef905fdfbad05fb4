package dev.baton.conformance.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.AnnotationConsumer;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test on several {@link BackEnd}s: on the simulated ensemble, which consists of Baton's servers, and on one
 * server of Apache ZooKeeper. A test that cannot run in the simulation uses one real server of each kind. {@code
 * -Dbaton.recipes.backends=all} selects all back ends.
 *
 * <p>The property can also name the back ends, for example {@code BATON_ENSEMBLE,APACHE_ENSEMBLE}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(OnBackEnds.Chosen.class)
public @interface OnBackEnds {
    /**
     * Returns whether the test also runs on both ensembles with {@code -Dbaton.full=true}. One quick test of each
     * recipe does this. Each build has the simulated ensemble, and saves the start of three servers for each process.
     */
    boolean ensembles() default false;

    /**
     * Returns whether the test runs only on the simulated ensemble and one server of Baton, unless the property says
     * otherwise.
     *
     * <p>This is for tests that wait for clocks, and for tests of the client, in which the servers make little
     * difference.
     */
    boolean slow() default false;

    /**
     * Returns whether the test can run on the simulated ensemble. Other client libraries cannot, since they need a
     * network.
     */
    boolean simulated() default true;

    /**
     * Returns whether the simulated ensemble has only the faults that the test causes. Tests of single steps or of
     * durations need this.
     */
    boolean calm() default false;

    /** Chooses the back ends of a test. */
    final class Chosen implements ArgumentsProvider, AnnotationConsumer<OnBackEnds> {
        private final boolean full = Boolean.getBoolean("baton.full");
        private final String named = System.getProperty("baton.recipes.backends", "");
        private boolean ensembles;
        private boolean slow;
        private boolean simulated;

        @Override
        public void accept(OnBackEnds annotation) {
            ensembles = annotation.ensembles();
            slow = annotation.slow();
            simulated = annotation.simulated();
        }

        @Override
        public Stream<? extends Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context) {
            return Arrays.stream(BackEnd.values()).filter(this::isChosen).map(Arguments::of);
        }

        private boolean isChosen(BackEnd backEnd) {
            if (backEnd == BackEnd.SIMULATED && !simulated) {
                return false;
            }
            return switch (named) {
                // a test that cannot run there must run on another back end
                case "SIMULATED" -> backEnd == (simulated ? BackEnd.SIMULATED : BackEnd.BATON);
                case "" ->
                    switch (backEnd) {
                        case SIMULATED -> true;
                        case APACHE -> !slow;
                        case BATON -> slow || !simulated;
                        case APACHE_ENSEMBLE, BATON_ENSEMBLE -> full && ensembles && !slow;
                    };
                case "all" -> true;
                default -> List.of(named.split(",")).contains(backEnd.name());
            };
        }
    }
}
