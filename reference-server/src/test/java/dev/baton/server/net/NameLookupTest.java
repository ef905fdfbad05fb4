package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.internal.FaultHooks;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks lookups with a resolver that hangs for some names. */
@Timeout(60)
class NameLookupTest {
    private static final String HANGS = "hangs";
    private static final String FAILS = "fails";
    private static final String OUTAGE = ": Temporärer Fehler bei der Namensauflösung";
    private static final String NO_SUCH_NAME = ": Der Name oder der Dienst ist nicht bekannt";

    private final ServerEventLoop eventLoop = ServerEventLoop.create(cause -> {}, FaultHooks.NONE);
    private final ExecutorService blocking = Executors.newCachedThreadPool(eventLoop.workerThreads("test-lookup"));
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final CountDownLatch end = new CountDownLatch(1);
    private final NameLookup names = new NameLookup(eventLoop, blocking, this::resolve);

    private InetAddress resolve(String host) throws UnknownHostException {
        String address = addresses.getOrDefault(host, "");
        if (address.equals(HANGS)) {
            await(end);
        }
        if (address.startsWith(FAILS)) {
            throw new UnknownHostException(host + address.substring(FAILS.length()));
        }
        if (address.isEmpty() || address.equals(HANGS)) {
            throw new UnknownHostException(host + NO_SUCH_NAME);
        }
        return InetAddress.getByName(address);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @AfterEach
    void close() {
        end.countDown();
        blocking.shutdownNow();
        eventLoop.close();
    }

    private CompletableFuture<@Nullable InetSocketAddress> find(String host) {
        CompletableFuture<@Nullable InetSocketAddress> found = new CompletableFuture<>();
        eventLoop.executor().execute(() -> names.find(new Endpoint(host, 7), found::complete));
        return found;
    }

    @Test
    void aHangingLookupDelaysNoOtherName() throws Exception {
        addresses.put("dead", HANGS);
        addresses.put("alive", "127.0.0.1");

        CompletableFuture<@Nullable InetSocketAddress> dead = find("dead");

        assertThat(find("alive").get(30, TimeUnit.SECONDS)).isEqualTo(new InetSocketAddress("127.0.0.1", 7));
        assertThat(dead).isNotDone();
    }

    @Test
    void aKnownHostIsReachedWhileTheResolverHangs() throws Exception {
        addresses.put("member", "127.0.0.1");
        assertThat(find("member").get(30, TimeUnit.SECONDS)).isNotNull();
        addresses.put("member", HANGS);

        assertThat(find("member").get(30, TimeUnit.SECONDS)).isEqualTo(new InetSocketAddress("127.0.0.1", 7));
    }

    /** The last known address must be used during a DNS outage, or the members could not elect a leader. */
    @Test
    void aKnownHostIsReachedWhileNoNameServerWorks() {
        InetSocketAddress last = new InetSocketAddress("127.0.0.1", 7);
        addresses.put("member", "127.0.0.1");
        awaitAddress("member", last);
        addresses.put("member", FAILS + NO_SUCH_NAME);
        awaitAddress("member", null);
        addresses.put("member", FAILS + OUTAGE);
        awaitAddress("member", last);
        // The JDK rethrows a cached lookup failure without its reason.
        addresses.put("member", FAILS);
        assertThat(find("member").join()).isEqualTo(last);
        addresses.put("member", FAILS + NO_SUCH_NAME);
        awaitAddress("member", null);
    }

    /**
     * Each lookup must ask the resolver again. The test allows for getting the previous address first, which happens if
     * the resolver is slow on a busy machine.
     */
    @Test
    void eachLookupAsksAnew() {
        addresses.put("member", "127.0.0.1");
        awaitAddress("member", new InetSocketAddress("127.0.0.1", 7));
        addresses.put("member", "127.0.0.2");
        awaitAddress("member", new InetSocketAddress("127.0.0.2", 7));
        addresses.remove("member");
        awaitAddress("member", null);
    }

    private void awaitAddress(String host, @Nullable InetSocketAddress address) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(find(host).get(30, TimeUnit.SECONDS)).isEqualTo(address));
    }
}
