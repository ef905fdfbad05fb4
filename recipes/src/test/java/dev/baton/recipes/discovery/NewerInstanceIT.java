package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.data.CreateMode;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests service instances with the fields and constants that a later release may add. */
class NewerInstanceIT extends RecipeSuite {
    private static final ServiceInstance INSTANCE = ServiceInstance.of("orders", "a", "10.0.0.1", 80);

    private final String node = path + "/orders/a";

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void anUnknownStateGetsNoTrafficAndIsNotTakenForAnOperatorsOverride(BackEnd on) throws Exception {
        String warming = text(InstanceJson.write(INSTANCE.withState(InstanceState.STARTING)))
                .replace("STARTING", "WARMING");
        observer(on)
                .create(
                        node,
                        bytes(warming),
                        CreateOptions.of(CreateMode.EPHEMERAL).withParents());
        ServiceDiscovery discovery = ServiceDiscovery.on(client(on), path);
        assertThat(discovery.queryForInstances("orders").get(0).state()).isEqualTo(InstanceState.DRAINING);

        get(closing(discovery.register(INSTANCE)).registered()); // the instance restarts with this build

        assertThat(discovery.queryForInstances("orders").get(0).state()).isEqualTo(InstanceState.UP);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void theFieldsOfAnEditSurviveAnUpdate(BackEnd on) throws Exception {
        BatonClient client = client(on);
        ServiceRegistration registration =
                closing(ServiceDiscovery.on(client, path).register(INSTANCE));
        get(registration.registered());
        String edited = client.getData(node)
                .text()
                .replace("\"weight\":100", "\"weight\":5")
                .replace("\"}}", "\",\"until\":9},\"note\":{\"by\":\"ann\"}}");
        client.setData(node, bytes(edited));
        await("the edit").atMost(LIMIT).until(() -> registration.instance().weight() == 5);

        registration.update(instance -> instance.withZone("west"));

        assertThat(client.getData(node).text()).contains("west", "\"until\":9},\"note\":{\"by\":\"ann\"}");
    }
}
