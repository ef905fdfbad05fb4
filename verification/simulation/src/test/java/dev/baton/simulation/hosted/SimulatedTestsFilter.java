package dev.baton.simulation.hosted;

import dev.baton.testing.harness.OnBackEnds;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Leaves out the recipe tests that need real servers. They have already run in the recipes module. */
public final class SimulatedTestsFilter implements PostDiscoveryFilter {
    @Override
    public FilterResult apply(TestDescriptor test) {
        if (test.getSource().orElse(null) instanceof MethodSource method
                && method.getClassName().startsWith("dev.baton.recipes.")) {
            OnBackEnds backEnds = method.getJavaMethod().getAnnotation(OnBackEnds.class);
            return FilterResult.includedIf(backEnds != null && backEnds.simulated());
        }
        return FilterResult.included("not a recipe test");
    }
}
