package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;

/**
 * Starts Baton's image with its default command, and with the environment variables of the official ZooKeeper image.
 */
@NeedsContainers
@Timeout(300)
class ImageVariablesIT {
    private static final String CONFIG = "dataDir=/data\ndataLogDir=/datalog\nclientPort=2181\n"
            + "standaloneEnabled=false\n4lw.commands.whitelist=*\nserver.2=localhost:2888:3888\n";

    /** A mounted configuration has no server ID, so the server cannot start unless it takes that from its variable. */
    @Test
    void aMountedConfigurationStillGetsTheIdAndTheOptionsOfTheJvm() throws IOException, InterruptedException {
        try (GenericContainer<?> server = new GenericContainer<>(TestImages.baton())
                .withImagePullPolicy(image -> false)
                .withCopyToContainer(Transferable.of(CONFIG), "/conf/zoo.cfg")
                .withCopyToContainer(
                        Transferable.of("SERVER_JVMFLAGS=\"$SERVER_JVMFLAGS -Dfile=1\"\n"), "/conf/java.env")
                .withEnv("ZOO_MY_ID", "2")
                .withEnv("ZK_SERVER_HEAP", "256")
                .withEnv("JVMFLAGS", "-Djvm=1")
                .withEnv("SERVER_JVMFLAGS", "-Dserver=1")
                .waitingFor(
                        Wait.forLogMessage(".*(serving|missing).*", 1).withStartupTimeout(Duration.ofSeconds(120)))) {
            server.start();
            assertThat(server.getLogs()).doesNotContain("myid is missing");
            assertThat(server.execInContainer("cat", "/data/myid").getStdout()).isEqualTo("2\n");
            assertThat(server.execInContainer("cat", "/proc/1/cmdline").getStdout())
                    .contains("-Xmx256m", "-Djvm=1", "-Dserver=1", "-Dfile=1");
        }
    }
}
