package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests znodes that a client keeps across sessions, when the server or the client rejects new data for them. */
class RefusedUpdatesIT extends RecipeSuite {
    private static final int TOO_MUCH = 2 << 20;

    @ParameterizedTest
    @OnBackEnds
    void aRefusedUpdateFailsAndChangesNothing(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        GroupMembership member = ProcessGroup.on(client, path).join("m", bytes("one"));
        get(member.joined());
        assertThatThrownBy(() -> get(member.setDataAsync(new byte[TOO_MUCH])))
                .hasCauseInstanceOf(RequestTooLargeException.class);
        assertThat(member.isPresent()).isTrue();
        long token = member.fencingToken();
        loseSession(kind, link, client);
        await("again").atMost(LIMIT).until(() -> member.isPresent() && member.fencingToken() > token);
        assertThat(text(get(observer(kind).getDataAsync(path + "/m")).data())).isEqualTo("one");
        get(member.setDataAsync(bytes("two")));
        get(observer(kind).setAclAsync(path + "/m", List.of(new Acl(Perms.READ | Perms.ADMIN, AclId.ANYONE))));
        assertThatThrownBy(() -> get(member.setDataAsync(bytes("three")))).hasCauseInstanceOf(NoAuthException.class);
        assertThat(text(get(observer(kind).getDataAsync(path + "/m")).data())).isEqualTo("two");
    }

    /** After a rejected update, the next update must be based on the stored data, not on the rejected data. */
    @ParameterizedTest
    @OnBackEnds
    void anInstanceIsAsBeforeAfterARefusal(BackEnd kind) throws Exception {
        ServiceRegistration registration =
                ServiceDiscovery.on(client(kind), path).register(ServiceInstance.of("s", "i", "h", 1));
        get(registration.registered());
        String payload = "\"" + "x".repeat(TOO_MUCH) + "\"";
        assertThatThrownBy(() -> get(registration.updateAsync(now -> now.withPayload(payload))))
                .hasCauseInstanceOf(RequestTooLargeException.class);
        assertThat(registration.instance().payload()).isNull();
        get(registration.updateAsync(now -> now.withZone("z")));
        assertThat(get(ServiceDiscovery.on(observer(kind), path).queryForInstancesAsync("s")))
                .containsExactly(registration.instance());
    }

    @ParameterizedTest
    @OnBackEnds
    void whoClosesRightAfterARefusedUpdateLeavesNothingBehind(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        GroupMembership member = ProcessGroup.on(client, path).join("m", bytes("one"));
        get(member.joined());
        get(observer(kind).setAclAsync(path + "/m", List.of(new Acl(Perms.READ | Perms.ADMIN, AclId.ANYONE))));
        CompletableFuture<Void> update = member.setDataAsync(bytes("two"));
        get(member.closeAsync());
        assertThat(children(kind, path)).isEmpty();
        assertThatThrownBy(() -> get(update)).isNotNull();
    }
}
