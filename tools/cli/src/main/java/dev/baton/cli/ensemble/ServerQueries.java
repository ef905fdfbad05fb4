package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAccess;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.FourLetterWord;
import dev.baton.cli.net.Problem;
import dev.baton.cli.net.ShortSession;
import dev.baton.client.AuthInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Sends the queries of one probe, and decides how long to wait for them. */
final class ServerQueries {
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration BRIEF_WAIT = Duration.ofMillis(500);

    private final @Nullable SSLContext tls;
    private final @Nullable AuthInfo auth;
    private final int timeoutMillis;
    private final long patienceMillis;
    private final Set<String> notes = new ConcurrentSkipListSet<>();

    /** The servers that have not answered. Asking them again would take another timeout. */
    private final Map<ServerAddress, MemberState> silent = new HashMap<>();

    /** The longest time that a server took to answer {@code srvr}, or -1 until one has. */
    private final AtomicLong slowestMillis = new AtomicLong(-1);

    /**
     * The ensemble configuration, as read through a session.
     *
     * @param text the configuration; empty if the server did not provide it
     * @param problem why the server created no session or refused the read, or null
     */
    record Config(String text, @Nullable Problem problem) {
        static Config withoutSession(Problem cause) {
            return new Config("", cause.during("cannot create a session"));
        }
    }

    ServerQueries(ServerAccess access, boolean isBrief) {
        this.tls = access.tls();
        this.auth = access.auth();
        this.timeoutMillis = (int) access.timeout(WAIT).toMillis();
        this.patienceMillis = access.timeout(isBrief ? BRIEF_WAIT : WAIT).toMillis();
    }

    boolean usesTls() {
        return tls != null;
    }

    /** Records something for {@link EnsembleState#notes}. Any thread can call this method. */
    void note(String text) {
        notes.add(text);
    }

    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Returns how long to wait for a server that may be down. It is longer on a slow network or a busy machine. */
    private int patienceMillis() {
        long slowest = slowestMillis.get();
        return slowest < 0 ? timeoutMillis : (int) Math.min(timeoutMillis, patienceMillis + 2 * slowest);
    }

    /**
     * Runs a query for each key concurrently, and returns the results that have arrived in time.
     *
     * @param mayHang whether to wait for {@link #patienceMillis} instead of the full timeout
     */
    <K, V> Map<K, V> askAll(Collection<K> keys, boolean mayHang, Function<K, V> query) throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "baton-probe");
            thread.setDaemon(true);
            return thread;
        });
        try {
            CompletionService<Map.Entry<K, V>> answers = new ExecutorCompletionService<>(threads);
            long start = System.nanoTime();
            for (K key : keys) {
                var unused = answers.submit(() -> Map.entry(key, query.apply(key)));
            }
            Map<K, V> results = new HashMap<>();
            for (int i = 0; i < keys.size(); i++) {
                long left = (mayHang ? patienceMillis() : timeoutMillis) - millisSince(start);
                Future<Map.Entry<K, V>> answer = answers.poll(left, TimeUnit.MILLISECONDS);
                if (answer != null) {
                    results.put(answer.get().getKey(), answer.get().getValue());
                }
            }
            return results;
        } catch (ExecutionException e) {
            throw new IllegalStateException("Cannot query a server: " + e.getCause(), e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** Returns the state of each distinct server, in the given order. */
    List<MemberState> srvr(List<ServerAddress> servers) throws InterruptedException {
        Set<ServerAddress> asked = new HashSet<>(servers);
        asked.removeAll(silent.keySet());
        Map<ServerAddress, MemberState> answers = askAll(asked, true, this::srvr);
        answers.putAll(silent);
        List<MemberState> states = servers.stream()
                .distinct()
                .map(server -> answers.getOrDefault(server, MemberState.unreachable(server, Problem.TIMED_OUT)))
                .toList();
        states.stream().filter(state -> !state.isAnswering()).forEach(state -> silent.put(state.address(), state));
        return states;
    }

    MemberState srvr(ServerAddress server) {
        long start = System.nanoTime();
        try {
            String text = FourLetterWord.ask(server, "srvr", tls, timeoutMillis);
            if (text.isBlank()) {
                throw new IOException(
                        "the server closed the connection" + (tls == null ? ". If this is a TLS port, add --tls" : "")
                                + ". It may have reached maxClientCnxns, maxCnxns or its open file limit");
            }
            slowestMillis.accumulateAndGet(millisSince(start), Math::max);
            return MemberState.of(server, text);
        } catch (IOException e) {
            return MemberState.unreachable(server, Problem.of(e));
        }
    }

    Config config(ServerAddress server) {
        // A server may refuse the login or the read, although it accepts writes.
        boolean mayRefuse = false;
        try (ShortSession session = ShortSession.open(server, tls, timeoutMillis)) {
            mayRefuse = true;
            if (auth != null) {
                session.authenticate(auth);
            }
            session.sync();
            return new Config(session.config(), null);
        } catch (IOException | RuntimeException e) {
            Problem problem = Problem.of(e);
            if (!mayRefuse || problem.kind() == Problem.Kind.TIMEOUT) {
                return Config.withoutSession(problem);
            }
            return new Config("", new Problem(Problem.Kind.REFUSED, problem.text()));
        }
    }
}
