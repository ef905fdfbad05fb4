package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.client.BatonClient;
import dev.baton.server.BatonServer;
import dev.baton.server.options.ServerOptions;
import dev.baton.testing.harness.LoopDisk;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a server without a purge interval on a real file system. Snapshots are scaled down with the disk. */
@Tag("extended")
@Timeout(300)
class SmallDiskTest {
    @Test
    void theLogsDoNotFillTheDisk() {
        Optional<LoopDisk> mounted = LoopDisk.mount(100);
        assumeTrue(mounted.isPresent(), "this machine does not permit mounting a file system");
        try (LoopDisk disk = mounted.orElseThrow();
                BatonServer server = BatonServer.start(ServerOptions.DEFAULT
                        .withDataDir(disk.directory())
                        .withClientPort(0)
                        .with("clientPortAddress", "127.0.0.1")
                        .with("snapCount", "20"));
                BatonClient client = BatonClient.connect("127.0.0.1:" + server.clientPort())) {
            for (int version = 1; version <= 400; version++) {
                assertThat(client.setData("/", new byte[500_000]).version()).isEqualTo(version);
            }
        }
    }
}
