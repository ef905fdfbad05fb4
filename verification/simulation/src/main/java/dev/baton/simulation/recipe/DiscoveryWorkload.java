package dev.baton.simulation.recipe;

import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.discovery.ServiceViewOptions;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Registers an instance of a service, changes its state, removes it, registers it again, and watches the others. */
final class DiscoveryWorkload extends RecipeProgram implements MembershipChecker.Viewer {
    private static final String SERVICE = "a";

    private @Nullable ServiceDiscovery discovery;
    private @Nullable ServiceRegistration registration;
    private @Nullable ServiceView view;
    private boolean leaving;

    DiscoveryWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random) {
        super(recipeWorkloads, process, random);
    }

    @Override
    void ready() {
        ServiceDiscovery made = ServiceDiscovery.on(client(), root);
        discovery = made;
        view = made.view(SERVICE, ServiceViewOptions.DEFAULT.withoutMassExpiryProtection());
        register(made);
    }

    private void register(ServiceDiscovery now) {
        leaving = false;
        ServiceRegistration made = now.register(ServiceInstance.of(SERVICE, id(), "10.0.0.1", 80));
        registration = made;
        made.registered().thenAccept(done -> recipeWorkloads.reached(CoveragePoint.RECIPE_REGISTERED));
    }

    @Override
    void deed() {
        ServiceDiscovery all = discovery;
        ServiceRegistration now = registration;
        if (all == null || now == null || leaving) {
            return;
        }
        switch (recipeWorkloads.isCalming() ? random.between(1, 9) : random.nextInt(10)) {
            case 0 -> {
                leaving = true;
                afterClosing(now::closeAsync, () -> {
                    if (recipeWorkloads.isOpen()) {
                        register(all);
                    }
                });
            }
            case 1, 2, 3 -> track(now.setStateAsync(random.oneIn(2) ? InstanceState.UP : InstanceState.DRAINING));
            case 4 ->
                track(
                        all.queryForInstancesAsync(SERVICE),
                        found -> recipeWorkloads.reached(CoveragePoint.RECIPE_QUERIED));
            default -> {
                // Nothing to do in this step.
            }
        }
    }

    @Override
    public @Nullable String wanted() {
        return leaving || client().state().isFinal() ? null : id();
    }

    @Override
    public boolean sees(List<String> ids) {
        ServiceView now = view;
        return client().state().isFinal()
                || now != null
                        && now.snapshot().current()
                        && now.snapshot().instances().stream()
                                .map(ServiceInstance::id)
                                .sorted()
                                .toList()
                                .equals(ids);
    }

    @Override
    void stop() {
        ServiceRegistration now = registration;
        ServiceView seen = view;
        if (now != null && seen != null) {
            seen.close();
            if (!leaving) {
                track(now.closeAsync());
            }
        }
    }
}
