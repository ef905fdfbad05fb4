package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.wire.op.Check;
import dev.baton.wire.op.Delete;
import org.junit.jupiter.api.Test;

class TransactionTest {
    @Test
    void eachOperationKeepsTheNamespaceThatItWasBuiltWith() {
        try (BatonClient client = BatonClient.connect("127.0.0.1:1/root")) {
            Transaction change = client.namespace("/app").transaction().delete("/x", 3);
            Transaction guarded = change.prepend(client.transaction().check("/locks/a"));
            assertThat(guarded.steps())
                    .extracting(Transaction.Step::toRequest)
                    .containsExactly(
                            new Check.Request("/root/locks/a", BatonClient.ANY_VERSION),
                            new Delete.Request("/root/app/x", 3));
            assertThat(change.size()).isEqualTo(1);
        }
    }

    @Test
    void optionsThatNeedTheirOwnRequestsAreRejected() {
        try (BatonClient client = BatonClient.connect("127.0.0.1:1")) {
            Transaction empty = client.transaction();
            assertThatThrownBy(() -> empty.create("/x", null, CreateOptions.DEFAULT.withParents()))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> empty.create("/x", null, CreateOptions.DEFAULT.withOverwrite()))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
