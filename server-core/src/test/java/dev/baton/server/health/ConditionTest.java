package dev.baton.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConditionTest {
    @ParameterizedTest
    @EnumSource
    void eachLimitHasItsOwnTwoConditions(Limit limit) {
        assertThat(Condition.at(limit).label()).isEqualTo(limit.label() + "-at-limit");
        assertThat(Condition.near(limit).label()).isEqualTo(limit.label() + "-near-limit");
    }

    /** Members of different versions would otherwise misread each other's reports. */
    @Test
    void theNumbersAreThoseOfTheQuorumProtocol() {
        assertThat(Condition.CERTIFICATE_REJECTED.number()).isEqualTo(9);
        assertThat(Condition.CLIENTS_UNAUTHENTICATED.number()).isEqualTo(10);
        assertThat(Condition.ZNODE_MEMORY_AT_LIMIT.number()).isEqualTo(16);
        assertThat(Condition.QUOTA_NEAR_LIMIT.number()).isEqualTo(37);
    }
}
