package dev.baton.spring.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.support.GenericApplicationContext;

@ExtendWith(OutputCaptureExtension.class)
class IgnoredSettingsCheckTest {
    private final GenericApplicationContext context = new GenericApplicationContext();

    private void check(String properties) {
        TestPropertyValues.of(properties.split(" ", -1))
                .applyTo(
                        context.getEnvironment(),
                        properties.contains("_")
                                ? TestPropertyValues.Type.SYSTEM_ENVIRONMENT
                                : TestPropertyValues.Type.MAP);
        new IgnoredSettingsCheck().initialize(context);
    }

    @ParameterizedTest
    @CsvSource({
        "baton.discovery.zone=a, discovery",
        "BATON_DISCOVERY_ZONE=a, discovery",
        "spring.cloud.zookeeper.discovery.root=/services, discovery",
        "spring.cloud.zookeeper.discovery.enabled=true, discovery",
        "baton.outbox.initialize-schema=always, outbox"
    })
    void warnsOfAForgottenSwitch(String property, String feature, CapturedOutput log) {
        check(property);

        assertThat(log).contains("Set baton." + feature + ".enabled=true");
    }

    /** With false, putAfterCommit would no longer be refused, and could lose items. */
    @Test
    void doesNotAdviseToSwitchTheOutboxOff(CapturedOutput log) {
        check("baton.outbox.poll-interval=5s");

        assertThat(log).contains("baton.outbox.enabled=true").doesNotContain("false");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "baton.fence.timeout=30s",
                "baton.fence.end-sessions=false",
                "baton.fence.transaction-managers=orders",
                "baton.fence.table-name=fence baton.fence.enabled=true",
                "baton.fence.table-name=fence baton.fence.enabled=false"
            })
    void acceptsTheSettingsOfTheChosenFence(String properties, CapturedOutput log) {
        check(properties);

        assertThat(log).doesNotContain("baton.fence");
    }

    @ParameterizedTest
    @CsvSource({"initialize-schema, always", "table-name, fence", "retention, 2h"})
    void warnsThatTheDefaultFenceHasNoTable(String name, String value, CapturedOutput log) {
        check("baton.fence." + name + "=" + value);

        assertThat(log).contains("baton.fence." + name + " has no effect").doesNotContain("is off", "false");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "baton.connect-string=zk:2181",
                "baton.discovery.zone=a baton.discovery.enabled=true",
                "baton.discovery.zone=a baton.discovery.enabled=false",
                "BATON_DISCOVERY_ZONE=a BATON_DISCOVERY_ENABLED=true",
                "spring.cloud.zookeeper.discovery.enabled=false"
            })
    void acceptsADeliberateChoice(String properties, CapturedOutput log) {
        check(properties);

        assertThat(log).doesNotContain("baton.discovery");
    }

    @Test
    void warnsOfDiscoveryWithoutSpringCloud(CapturedOutput log) {
        context.setClassLoader(new FilteredClassLoader(DiscoveryClient.class));
        check("baton.discovery.enabled=true");

        assertThat(log).contains("Add spring-cloud-starter-loadbalancer");
    }

    @Test
    void doesNotMentionSpringCloudZookeeperToAnApplicationThatNeverUsedIt(CapturedOutput log) {
        GenericApplicationContext bootstrap = new GenericApplicationContext();
        bootstrap.setId("bootstrap");
        context.setParent(bootstrap);
        check("spring.cloud.config.discovery.enabled=true");

        assertThat(log).doesNotContain("Zookeeper");
    }
}
