package dev.baton.server.net.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.auth.IpAddress;
import dev.baton.server.net.client.RequestMemory.Use;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private final EmbeddedChannel timers = new EmbeddedChannel();
    private final RequestMemory memory = new RequestMemory(timers.eventLoop(), 100);
    private final Connection holder = new Connection();
    private final Connection waiter = new Connection();

    private static final class Connection implements RequestMemory.Receiver {
        Use use = Use.WAITS_FOR_CLIENT;
        boolean continued;
        boolean keptAlive;
        boolean evicted;
        byte host = 1;

        @Override
        public IpAddress address() {
            return IpAddress.of(new byte[] {10, 0, 0, host});
        }

        @Override
        public Use use() {
            return use;
        }

        @Override
        public void reserved() {
            continued = true;
        }

        @Override
        public void keepAlive() {
            keptAlive = true;
        }

        @Override
        public void evict() {
            evicted = true;
        }
    }

    @BeforeEach
    void fillTheMemory() {
        timers.freezeTime();
        assertThat(memory.reserve(holder, 60)).isTrue();
    }

    private void poll(int count) {
        for (int i = 0; i < count; i++) {
            timers.advanceTimeBy(RequestMemory.POLL_MILLIS, TimeUnit.MILLISECONDS);
            timers.runScheduledPendingTasks();
        }
    }

    @Test
    void aSlowSenderIsClosedOnlyAfterItHasKeptAnotherWaiting() {
        poll(2 * RequestMemory.PATIENCE_POLLS);
        assertThat(memory.reserve(waiter, 60)).isFalse();
        poll(RequestMemory.PATIENCE_POLLS - 1);
        assertThat(holder.evicted).isFalse();

        poll(1);

        assertThat(holder.evicted).isTrue();
        assertThat(waiter.continued).isTrue();
    }

    @Test
    void anotherMachineDoesNotWaitForEveryStalledConnection() {
        for (int i = 0; i < 50; i++) {
            memory.reserve(new Connection(), 60);
        }
        waiter.host = 2;
        memory.reserve(waiter, 10);

        poll(RequestMemory.PATIENCE_POLLS);

        assertThat(waiter.continued).isTrue();
    }

    @Test
    void overloadMakesConnectionsWaitAndClosesNone() {
        holder.use = Use.WAITS_FOR_SERVER;
        assertThat(memory.reserve(waiter, 60)).isFalse();
        poll(2 * RequestMemory.PATIENCE_POLLS);
        assertThat(waiter.continued).isFalse();
        assertThat(waiter.keptAlive).isTrue();

        holder.use = Use.NONE;
        poll(1);

        assertThat(waiter.continued).isTrue();
        assertThat(holder.evicted).isFalse();
    }

    @Test
    void aSmallerRequestDoesNotOvertakeAWaitingOne() {
        assertThat(memory.reserve(waiter, 60)).isFalse();
        assertThat(memory.reserve(new Connection(), 10)).isFalse();
    }
}
