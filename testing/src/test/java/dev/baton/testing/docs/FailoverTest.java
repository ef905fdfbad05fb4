package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.testing.BatonTest;
import dev.baton.testing.TestEnsemble;
import dev.baton.testing.TestMember;
import org.junit.jupiter.api.Test;

/** Runs an example from the documentation. */
@BatonTest(members = 3)
class FailoverTest {
    @Test
    void ordersSurviveTheLeader(BatonClient client, TestEnsemble servers) {
        client.create("/orders", null);
        TestMember leader = servers.leader();
        leader.isolateFromMembers();
        servers.awaitServing(); // the others have a new leader
        client.sync("/");
        assertThat(client.exists("/orders")).isPresent();

        leader.heal();
        servers.awaitServing(); // the old leader follows the new one
    }
}
