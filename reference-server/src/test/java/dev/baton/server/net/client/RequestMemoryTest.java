package dev.baton.server.net.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.auth.IpAddress;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private final EmbeddedChannel timers = new EmbeddedChannel();
    private final RequestMemory memory = new RequestMemory(timers.eventLoop(), 60);
    private final Connection holder = new Connection();
    private final Connection waiter = new Connection();

    private static final class Connection implements RequestMemory.Receiver {
        boolean waitsForClient = true;
        boolean continued;
        boolean keptAlive;
        boolean evicted;
        byte host = 1;

        @Override
        public IpAddress address() {
            return IpAddress.of(new byte[] {10, 0, 0, host});
        }

        @Override
        public boolean waitsForClient() {
            return waitsForClient;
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
            timers.runPendingTasks();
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

    private void upload(int bytesPerSecond, int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            memory.received(holder, bytesPerSecond / 10);
            poll(1);
        }
    }

    @Test
    void aSlowUploadSurvivesRepeatedHiccups() {
        memory.reserve(waiter, 60);

        for (int i = 0; i < 3; i++) {
            upload(0, 3);
            upload(50_000, 5);
        }

        assertThat(holder.evicted).isFalse();
        assertThat(waiter.keptAlive).isTrue();
    }

    @Test
    void aTrickleIsClosed() {
        memory.reserve(waiter, 60);

        upload(5_000, 5);

        assertThat(holder.evicted).isTrue();
    }

    @Test
    void aBurstEarnsNoTimeToStall() {
        memory.reserve(waiter, 60);
        memory.received(holder, 1_000_000);

        poll(RequestMemory.PATIENCE_POLLS);

        assertThat(holder.evicted).isTrue();
    }

    @Test
    void muchSmallerRequestsPassASlowUploadOneAtATime() {
        Connection first = new Connection();
        Connection second = new Connection();
        memory.reserve(waiter, 60);

        assertThat(memory.reserve(first, 10)).isTrue();
        assertThat(memory.reserve(second, 10)).isFalse();
        memory.release(first);
        poll(1);

        assertThat(second.continued).isTrue();
        assertThat(waiter.continued).isFalse();
    }

    @Test
    void otherMachinesPassTheSlowUploadsOfOneMachineOneAtATime() {
        Connection first = new Connection();
        Connection second = new Connection();
        first.host = 2;
        second.host = 3;
        memory.reserve(waiter, 30);

        assertThat(memory.reserve(first, 30)).isTrue();
        assertThat(memory.reserve(second, 30)).isFalse();
        memory.release(first);
        poll(1);

        assertThat(second.continued).isTrue();
        assertThat(waiter.continued).isFalse();
    }

    @Test
    void anotherMachineDoesNotWaitForEveryStalledConnection() {
        for (int i = 0; i < 50; i++) {
            memory.reserve(new Connection(), 60);
        }
        waiter.host = 2;
        assertThat(memory.reserve(waiter, 61)).as("too large to pass").isFalse();

        poll(2 * RequestMemory.PATIENCE_POLLS);

        assertThat(waiter.continued).isTrue();
    }

    @Test
    void overloadMakesConnectionsWaitAndClosesNone() {
        holder.waitsForClient = false;
        assertThat(memory.reserve(waiter, 60)).isFalse();
        poll(2 * RequestMemory.PATIENCE_POLLS);
        assertThat(waiter.continued).isFalse();
        assertThat(waiter.keptAlive).isTrue();

        memory.release(holder);
        poll(1);

        assertThat(waiter.continued).isTrue();
        assertThat(holder.evicted).isFalse();
    }

    @Test
    void smallRequestsGoAheadOfALargeOneButDoNotStarveIt() {
        waiter.host = 2;
        memory.reserve(waiter, 600);
        Connection last = holder;
        int overtakers = 0;
        while (!waiter.continued && overtakers < 100) {
            Connection small = new Connection();
            memory.reserve(small, 60);
            memory.release(last);
            timers.runPendingTasks();
            overtakers += small.continued ? 1 : 0;
            last = small;
        }
        assertThat(overtakers).isBetween(1, 10);
    }

    @Test
    void aSlowSenderIsSparedWhileOthersGetTheirTurns() {
        memory.release(holder);
        memory.reserve(holder, 30);
        Connection last = new Connection();
        memory.reserve(last, 30);
        for (int i = 0; i < 2 * RequestMemory.PATIENCE_POLLS; i++) {
            Connection next = new Connection();
            assertThat(memory.reserve(next, 30)).isFalse();
            memory.release(last);
            poll(1);
            last = next;
        }
        assertThat(holder.evicted).isFalse();
    }
}
