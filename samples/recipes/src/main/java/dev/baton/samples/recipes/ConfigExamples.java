package dev.baton.samples.recipes;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.config.ConfigInstance;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigSubscriber;
import dev.baton.recipes.config.ConfigType;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigVersion;
import dev.baton.recipes.config.ConfigView;
import dev.baton.recipes.config.RolloutPlan;
import dev.baton.recipes.config.RolloutResult;
import dev.baton.recipes.config.TypedConfigView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Examples for the configuration page, which shows the code between the tags. */
@SuppressWarnings({"UnusedVariable", "CheckReturnValue"}) // the examples assign return values only to show them
final class ConfigExamples {
    private final BatonClient client;

    ConfigExamples(BatonClient client) {
        this.client = client;
    }

    void config() {
        // tag::config[]
        ConfigStore store = ConfigStore.on(client, "/config/shop");
        ConfigView view = store.view();
        view.addListener(version -> System.out.println(version.values())); // now, and after each change
        store.publish(ConfigUpdate.of(Map.of("tax", "19", "shipping", "4.90"), "ann", "new year"));
        // end::config[]
        view.close();
    }

    void configHistory() {
        ConfigStore store = ConfigStore.on(client, "/config/shop");
        // tag::configHistory[]
        ConfigVersion before = store.current();
        ConfigVersion after = store.publish(ConfigUpdate.of(Map.of("tax", "91"), "ann", "new rate"));
        for (ConfigVersion.Difference change : after.since(before)) {
            System.out.println(change.key() + ": " + change.before() + " -> " + change.after());
        }
        store.rollback(before.number(), "ann", "wrong tax");
        // end::configHistory[]
    }

    private record Shop(int tax, List<String> countries) {}

    void typedConfig(DataCodec<Shop> shopCodec) {
        // tag::typedConfig[]
        ConfigType<Shop> type = ConfigType.of(shopCodec); // for example JacksonCodec.of(mapper, Shop.class)
        ConfigStore store = ConfigStore.on(client, "/config/shop").withValidator(type::validate);
        store.publish(type.toUpdate(new Shop(19, List.of("AT", "DE")), "ann", "new year"));
        TypedConfigView<Shop> view = store.view(type);
        view.addListener(shop -> System.out.println(shop.tax()), failure -> System.out.println(failure.cause()));
        // end::typedConfig[]
        view.close();
    }

    void rollOut() throws InterruptedException {
        // tag::rollOut[]
        ConfigStore store = ConfigStore.on(client, "/config/shop");
        ConfigInstance self = new ConfigInstance("pod-7", Set.of("canary"));
        ConfigSubscriber subscriber = store.subscribe(self, version -> check(version.values())); // on each instance

        RolloutPlan plan =
                RolloutPlan.percentages(Duration.ofMinutes(2), 5, 25, 100).withAppliedFraction(0.95);
        RolloutResult result = store.rollOut(ConfigUpdate.of(Map.of("tax", "7"), "ann", "holidays"), plan);
        if (!result.promoted()) {
            System.out.println("rolled back: " + result.reason());
        }
        // end::rollOut[]
        subscriber.close();
    }

    private static void check(Map<String, String> values) {
        System.out.println(values);
    }
}
