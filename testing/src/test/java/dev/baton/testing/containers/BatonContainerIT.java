package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.HealthCheck;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.ContainerLaunchException;

/** Runs the suite with the image built from Baton's Dockerfile, and checks the features specific to that image. */
class BatonContainerIT extends ContainerSuite {
    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    /** Shortens the interval of the health check, so that the test need not wait for it. */
    @Override
    ServerContainer<?> newContainer() {
        return new BatonContainer(TestImages.baton())
                .withCreateContainerCmdModifier(
                        command -> command.withHealthcheck(new HealthCheck().withInterval(SECOND_NANOS)));
    }

    @Test
    void isHealthy() {
        await().atMost(LIMIT).until(() -> Objects.equals(health(), "healthy"));
    }

    private String health() {
        InspectContainerResponse.ContainerState state =
                container().getCurrentContainerInfo().getState();
        return state.getHealth() == null ? "none" : state.getHealth().getStatus();
    }

    @Test
    void runsWithoutPrivileges() throws Exception {
        assertThat(container()
                        .execInContainer("sh", "-c", "cat /proc/1/comm; stat -c user=%u /proc/1; ls /data /datalog")
                        .getStdout())
                .contains("java", "user=1000", "version-2");
    }

    /** An operator can inspect a member with {@code docker exec}, without installing anything locally. */
    @Test
    void hasTheCommandLine() throws Exception {
        assertThat(container().execInContainer("baton", "status").getStdout())
                .contains("standalone server, tolerates no failure");
        assertThat(container()
                        .execInContainer("zkCli.sh", "get", "/zookeeper/config")
                        .getExitCode())
                .isZero();
        assertThat(container()
                        .execInContainer("sh", "-c", "ls /apache-zookeeper-baton/lib")
                        .getStdout())
                .contains("baton.jsa");
    }

    @Test
    void namesTheWrongVariable() {
        try (ServerContainer<?> wrong = prepared()) {
            wrong.withEnv("ZOO_TICK_TIME", "two seconds");
            assertThatThrownBy(wrong::start)
                    .isInstanceOf(ContainerLaunchException.class)
                    .rootCause()
                    .hasMessageContaining("the server stopped with exit code 2")
                    .hasMessageContaining("Variable ZOO_TICK_TIME: value 'two seconds' is invalid.");
        }
    }
}
