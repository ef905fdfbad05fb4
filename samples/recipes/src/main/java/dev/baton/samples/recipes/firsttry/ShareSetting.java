package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.node.NodeValue;

final class ShareSetting {
    private ShareSetting() {}

    static void run(BatonClient client) throws Exception {
        try (NodeValue<String> setting = NodeValue.on(client, "/settings/mode", DataCodec.utf8())) {
            setting.addListener(value -> System.out.println("now " + value));
            setting.start();
            setting.set("fast");
            Thread.sleep(60_000);
        }
    }
}
