package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.internal.contention.ParticipantInspector;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class LockOwnerTest {
    private static final LockOwner OWNER =
            new LockOwner("bil ling%", "pod-7", "ma chine", 17, "main thread", "trace 1%");

    @Test
    void anOwnerNamesItsHostAndProcess() {
        // The host name is available immediately if the kernel or the environment provides it, and otherwise after a
        // lookup.
        await().atMost(Duration.ofSeconds(30))
                .until(() -> !LockOwner.UNNAMED.forCurrentThread().host().isEmpty());
        LockOwner here = LockOwner.of("billing", "pod-7").forCurrentThread();
        assertThat(here.service()).isEqualTo("billing");
        assertThat(here.pid()).isEqualTo(ProcessHandle.current().pid());
        assertThat(here.thread()).isEqualTo(Thread.currentThread().getName());
    }

    @Test
    void theDataCanBeReadAgain() {
        assertThat(LockOwner.decode(OWNER.encode())).contains(OWNER);
        assertThat(LockOwner.decode(bytes("baton-owner/1 service=a pid=x unknown=b thread=c")))
                .contains(new LockOwner("a", "", "", 0, "c", ""));
        assertThat(LockOwner.decode(bytes("192.0.2.1"))).isEmpty();
    }

    @Test
    void anOwnerWithoutATraceHasNoFieldForIt() {
        String text = "baton-owner/1 service=a instance= host=h pid=5 thread=t";
        LockOwner owner = new LockOwner("a", "", "h", 5, "t", "");
        assertThat(owner.encode()).asString(StandardCharsets.UTF_8).isEqualTo(text);
        assertThat(LockOwner.decode(bytes(text))).contains(owner);
        assertThat(LockOwner.decode(bytes(text + " work=thread#1")))
                .as("a field of the version before")
                .contains(owner);
        assertThat(LockOwner.decode(bytes(text + " trace=7f%2A asked=__REVOKE__")))
                .contains(owner.withTrace("7f*"));
    }

    @Test
    void eachAcquisitionHasItsCurrentTrace() {
        AtomicReference<String> now = new AtomicReference<>("first");
        LockOptions options = LockOptions.DEFAULT.withTrace(now::get);
        assertThat(options.ownerForCurrentThread().trace()).isEqualTo("first");
        now.set("second");
        assertThat(options.ownerForCurrentThread().trace()).isEqualTo("second");
        now.set(null);
        assertThat(options.ownerForCurrentThread().trace()).isEmpty();
        assertThat(options.withTrace("fixed").ownerForCurrentThread().trace()).isEqualTo("fixed");
    }

    @Test
    void theDataCanBeReadAfterARequestForRevocation() {
        String asked = new String(OWNER.encode(), StandardCharsets.UTF_8) + " asked=__REVOKE__";
        assertThat(ParticipantInspector.isRevocationRequested(bytes(asked))).isTrue();
        assertThat(LockOwner.decode(bytes(asked))).contains(OWNER);
        assertThat(ParticipantInspector.isRevocationRequested(bytes("__REVOKE__")))
                .isTrue();
        LockOwner sly = LockOwner.of("a", "b asked=__REVOKE__");
        assertThat(ParticipantInspector.isRevocationRequested(sly.encode())).isFalse();
        assertThat(ParticipantInspector.isRevocationRequested(
                        new LockOwner("", "", "", 0, "", " asked=__REVOKE__").encode()))
                .isFalse();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
