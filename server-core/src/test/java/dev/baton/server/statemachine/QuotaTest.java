package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.SetData;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuotaTest {
    private final TestServer server =
            new TestServer(TestServer.config().withFeatures(new ServerConfig.Features(true, true, false)));
    private final TestClient client = server.connect();

    @Test
    void aHardCountLimitRefusesCreations() {
        limit("count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=3");
        client.create("/q/1");
        client.create("/q/2");
        assertThat(client.errorOf(TestClient.createRequest("/q/3", 0))).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        client.delete("/q/1");
        client.create("/q/2/deep");
        assertThat(client.create("/elsewhere")).isEqualTo("/elsewhere");
        assertThat(server.events.texts()).contains("quotaExceeded[/q, true]");
    }

    @Test
    void creationsInFlightCount() {
        limit("count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=3");
        server.autoPersist = false;
        for (int i = 0; i < 4; i++) {
            client.send(100 + i, TestClient.createRequest("/q/" + i, 0));
        }
        client.send(104, new Delete.Request("/q/0", -1));
        client.send(105, TestClient.createRequest("/q/again", 0));
        server.persist();
        assertThat(client.receiveTexts())
                .containsExactly("100 OK", "101 OK", "102 QUOTA_EXCEEDED", "103 QUOTA_EXCEEDED", "104 OK", "105 OK");
    }

    @Test
    void aLimitInFlightHolds() {
        client.create("/q");
        client.create("/q/1");
        server.autoPersist = false;
        client.send(100, TestClient.createRequest("/q/2", 0));
        define(101, "/q", "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=4");
        client.send(104, TestClient.createRequest("/q/3", 0));
        client.send(105, TestClient.createRequest("/q/4", 0));
        client.send(106, new Delete.Request("/q/1", -1));
        client.send(107, TestClient.createRequest("/q/4", 0));
        server.persist();
        assertThat(client.receiveTexts())
                .containsExactly(
                        "100 OK", "101 OK", "102 OK", "103 OK", "104 OK", "105 QUOTA_EXCEEDED", "106 OK", "107 OK");
    }

    @Test
    void aLimitChangesWhileInFlight() {
        limit("count=-1,bytes=-1=;byteHardLimit=4;countHardLimit=-1");
        server.autoPersist = false;
        String limits = "/zookeeper/quota/q/zookeeper_limits";
        client.send(100, new SetData.Request("/q", new byte[5], -1));
        client.send(101, new SetData.Request(limits, TestClient.bytes("byteHardLimit=5"), -1));
        client.send(102, new SetData.Request("/q", new byte[5], -1));
        client.send(103, new SetData.Request("/q", new byte[6], -1));
        client.send(104, new Delete.Request(limits, -1));
        client.send(105, new SetData.Request("/q", new byte[6], -1));
        server.persist();
        assertThat(client.receiveTexts())
                .containsExactly("100 QUOTA_EXCEEDED", "101 OK", "102 OK", "103 QUOTA_EXCEEDED", "104 OK", "105 OK");
    }

    @Test
    void theNearestLimitInFlightHolds() {
        limit("count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2");
        client.create("/q/deep");
        server.autoPersist = false;
        client.send(100, TestClient.createRequest("/q/deep/1", 0));
        define(101, "/q/deep", "countHardLimit=2");
        client.send(104, TestClient.createRequest("/q/deep/1", 0));
        client.send(105, TestClient.createRequest("/q/deep/2", 0));
        client.send(106, TestClient.createRequest("/q/beside", 0));
        server.persist();
        assertThat(client.receiveTexts())
                .containsExactly(
                        "100 QUOTA_EXCEEDED",
                        "101 OK",
                        "102 OK",
                        "103 OK",
                        "104 OK",
                        "105 QUOTA_EXCEEDED",
                        "106 QUOTA_EXCEEDED");
    }

    @Test
    void aLimitInAFailedMultiIsNone() {
        client.create("/q");
        client.create("/zookeeper/quota/q");
        server.autoPersist = false;
        client.send(new Multi.Request(List.of(
                new Create.Request(
                        "/zookeeper/quota/q/zookeeper_limits", TestClient.bytes("countHardLimit=1"), Acl.OPEN, 0),
                new Create.Request("/zookeeper/quota/q/zookeeper_stats", new byte[0], Acl.OPEN, 0),
                new Delete.Request("/missing", -1))));
        client.send(100, TestClient.createRequest("/q/1", 0));
        server.persist();
        assertThat(client.receiveTexts()).contains("100 OK");
    }

    @Test
    void aFailedMultiUsesNothing() {
        limit("count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2");
        client.ok(new Multi.Request(List.of(TestClient.createRequest("/q/1", 0), new Delete.Request("/missing", -1))));
        client.create("/q/2");
        Multi.Response refused = client.ok(new Multi.Request(List.of(TestClient.createRequest("/q/3", 0))));
        assertThat(refused.results().get(0).err()).isEqualTo(ErrorCode.QUOTA_EXCEEDED.code());
    }

    @Test
    void aHardByteLimitRefusesData() {
        limit("count=-1,bytes=-1=;byteHardLimit=10;countHardLimit=-1");
        client.ok(new Create.Request("/q/1", new byte[8], Acl.OPEN, 0));
        assertThat(client.errorOf(new Create.Request("/q/2", new byte[2], Acl.OPEN, 0)))
                .isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        client.ok(new SetData.Request("/q/1", new byte[9], -1));
        assertThat(client.errorOf(new SetData.Request("/q/1", new byte[10], 99)))
                .as("before the version")
                .isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        client.ok(new SetData.Request("/q/1", null, -1));
    }

    @Test
    void withoutStatisticsNothingIsRefused() {
        limit("count=-1,bytes=-1=;byteHardLimit=0;countHardLimit=0");
        client.delete("/zookeeper/quota/q/zookeeper_stats");
        client.create("/q/1");
    }

    @Test
    void softLimitsRefuseNothing() {
        limit("count=1,bytes=1");
        client.create("/q/1");
        client.create("/q/2");
        assertThat(server.events.texts()).contains("quotaExceeded[/q, false]");
    }

    @Test
    void withoutEnforcementQuotasOnlyCount() {
        TestServer lax = new TestServer();
        TestClient user = lax.connect();
        limit(user, "count=0,bytes=0=;byteHardLimit=0;countHardLimit=0");
        user.create("/q/1");
        assertThat(lax.events.startingWith("quotaExceeded")).isEmpty();
    }

    /** Defines a quota with three requests, whose xids start at the given one. */
    private void define(int xid, String path, String limits) {
        String definition = "/zookeeper/quota" + path;
        client.send(xid, TestClient.createRequest(definition, 0));
        client.send(
                xid + 1, new Create.Request(definition + "/zookeeper_limits", TestClient.bytes(limits), Acl.OPEN, 0));
        client.send(
                xid + 2,
                new Create.Request(definition + "/zookeeper_stats", TestClient.bytes("count=0,bytes=0"), Acl.OPEN, 0));
    }

    private void limit(String text) {
        limit(client, text);
    }

    /** Sets limits on a znode with one byte of data. */
    private static void limit(TestClient user, String text) {
        user.create("/q");
        user.create("/zookeeper/quota/q");
        user.ok(new Create.Request("/zookeeper/quota/q/zookeeper_limits", TestClient.bytes(text), Acl.OPEN, 0));
        user.ok(new Create.Request(
                "/zookeeper/quota/q/zookeeper_stats", TestClient.bytes("count=0,bytes=0"), Acl.OPEN, 0));
    }
}
