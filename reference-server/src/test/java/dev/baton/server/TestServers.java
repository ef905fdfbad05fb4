package dev.baton.server;

import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.nio.file.Path;

/** Provides options for test servers with free ports and small files. */
public final class TestServers {
    private TestServers() {}

    public static ServerOptions options(Path dir) {
        return ServerOptions.DEFAULT
                .withDataDir(dir)
                .withClientPort(0)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with(OptionTable.PRE_ALLOC_SIZE, 64)
                .with(OptionTable.MAX_CLIENT_CNXNS, 0);
    }

    public static BatonServer start(Path dir) {
        return BatonServer.start(options(dir));
    }
}
