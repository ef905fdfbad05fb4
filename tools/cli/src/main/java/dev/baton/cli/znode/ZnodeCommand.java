package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.data.Stat;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** A command that sends requests to the ensemble. */
@Command
abstract class ZnodeCommand implements Callable<Integer> {
    final BatonCommand baton;

    ZnodeCommand(BatonCommand baton) {
        this.baton = baton;
    }

    abstract void run(BatonClient client) throws InterruptedException, IOException;

    @Override
    public final Integer call() throws InterruptedException, IOException {
        run(baton.client());
        return ExitCode.OK;
    }

    /**
     * Prints one value.
     *
     * @param text the text that ZooKeeper's shell would print
     */
    final void print(String text, String key, @Nullable Object value) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put(key, value);
        baton.printer().print(text, object);
    }

    /** Prints a value read from a znode, along with the znode's stat. */
    final void print(String text, String key, @Nullable Object value, Stat stat) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put(key, value);
        object.put("stat", ZnodeText.object(stat));
        baton.printer().print(text + (text.isEmpty() ? "" : "\n") + ZnodeText.of(stat), object);
    }
}
