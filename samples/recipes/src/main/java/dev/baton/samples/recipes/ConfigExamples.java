package dev.baton.samples.recipes;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.config.Acknowledgments;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigSubscriber;
import dev.baton.recipes.config.ConfigType;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigVersion;
import dev.baton.recipes.config.ConfigView;
import dev.baton.recipes.config.TypedConfigView;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Examples for the configuration page, which shows the code between the tags. */
@SuppressWarnings("UnusedVariable") // the examples assign return values only to show them
final class ConfigExamples {
    private final BatonClient client;

    ConfigExamples(BatonClient client) {
        this.client = client;
    }

    ConfigView config() {
        // tag::config[]
        ConfigStore store = ConfigStore.on(client, "/config/shop");
        ConfigView view = store.view();
        view.addListener(version -> System.out.println(version.values())); // now, and after each change
        store.publish(ConfigUpdate.of(Map.of("tax", "19", "shipping", "4.90"), "ann", "new year"));
        // end::config[]
        return view;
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

    record Shop(int tax, List<String> countries) {}

    ConfigStore typedConfig(DataCodec<Shop> shopCodec) {
        // tag::typedConfig[]
        ConfigType<Shop> type = ConfigType.of(shopCodec); // for example JacksonCodec.of(mapper, Shop.class)
        ConfigStore store = ConfigStore.on(client, "/config/shop").withValidator(type::validate);
        store.publish(type.toUpdate(new Shop(19, List.of("AT", "DE")), "ann", "new year"));
        TypedConfigView<Shop> view = store.view(type);
        view.addListener(shop -> System.out.println(shop.tax()), failure -> System.out.println(failure.cause()));
        // end::typedConfig[]
        return store;
    }

    Acknowledgments subscribe() throws InterruptedException {
        ConfigStore store = ConfigStore.on(client, "/config/shop");
        // tag::subscribe[]
        ConfigSubscriber subscriber = store.subscribe("pod-7", version -> apply(version.values())); // on each instance

        ConfigVersion next = store.publish(ConfigUpdate.of(Map.of("tax", "7"), "ann", "holidays"));
        Acknowledgments answers = store.awaitApplied(next.number(), 1.0, Duration.ofSeconds(10)); // 1.0: all instances
        answers.failed().forEach(one -> System.out.println(one.instanceId() + ": " + one.message()));
        // end::subscribe[]
        return answers;
    }

    private static void apply(Map<String, String> values) {
        System.out.println("applied " + values);
    }
}
