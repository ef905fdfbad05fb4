package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.recipes.node.NodeValue;

@SuppressWarnings("try")
final class ShareSetting {
    private ShareSetting() {}

    static void run(BatonClient client) throws Exception {
        NodeValue<String> setting = NodeValue.on(client, "/settings/mode", DataCodec.UTF_8);
        try (ListenerRegistration following = setting.addListener(value -> System.out.println("now " + value))) {
            setting.set("fast");
            Thread.sleep(60_000);
        }
    }
}
