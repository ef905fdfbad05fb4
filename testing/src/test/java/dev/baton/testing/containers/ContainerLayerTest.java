package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Checks which images the tests use, and the reason that JUnit reports where containers cannot run. */
class ContainerLayerTest {
    private static final Optional<String> LOCAL = Optional.of("base:1");
    private static final Predicate<String> NOT_ASKED = image -> {
        throw new AssertionError("the engine was asked for " + image);
    };

    @Test
    void reportsAMissingEngine() {
        ContainerLayer layer = new ContainerLayer(LOCAL, () -> Optional.of("no engine"), NOT_ASKED, NOT_ASKED);
        assertThat(layer.notRun()).hasValue("no container can start: no engine");
        assertThat(NeedsContainers.Condition.decide(layer, true).isDisabled()).isTrue();
        assertThat(NeedsContainers.Condition.decide(layer, true).getReason()).isEqualTo(layer.notRun());
        assertThat(NeedsContainers.Condition.decide(layer, false).isDisabled())
                .as("the class itself, or its tests would not be counted")
                .isFalse();
    }

    @Test
    void reportsAMissingLocalImage() {
        ContainerLayer layer = new ContainerLayer(LOCAL, Optional::empty, "base:2"::equals, NOT_ASKED);
        assertThat(layer.notRun().orElseThrow())
                .startsWith("no container can start: the Docker engine has no image base:1.")
                .contains("-Dbaton.test.baseImage=");
        assertThat(NeedsContainers.Condition.decide(layer, true).isDisabled()).isTrue();
    }

    @Test
    void usesTheLocalImageWhereItIsGiven() {
        ContainerLayer layer = new ContainerLayer(LOCAL, Optional::empty, "base:1"::equals, NOT_ASKED);
        assertThat(layer.notRun()).isEmpty();
        assertThat(layer.baseImage()).isEqualTo("base:1");
        assertThat(NeedsContainers.Condition.decide(layer, true).isDisabled()).isFalse();
    }

    @Test
    void pullsTheMissingPublicImagesByDefault() {
        List<String> pulled = new ArrayList<>();
        ContainerLayer layer =
                new ContainerLayer(Optional.empty(), Optional::empty, "debian:12-slim"::equals, pulled::add);
        assertThat(layer.notRun()).isEmpty();
        assertThat(layer.baseImage()).isEqualTo("eclipse-temurin:25-jdk");
        assertThat(pulled).containsExactly("eclipse-temurin:25-jdk");
    }

    @Test
    void reportsAnEngineThatCannotPull() {
        ContainerLayer layer = new ContainerLayer(Optional.empty(), Optional::empty, image -> false, image -> false);
        assertThat(layer.notRun().orElseThrow())
                .startsWith("no container can start: ")
                .contains("no image eclipse-temurin:25-jdk, and cannot pull it", "-Dbaton.test.baseImage=");
    }
}
