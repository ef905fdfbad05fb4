package dev.baton.cli.ensemble;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.ServerQueries.Admin;
import dev.baton.cli.ensemble.ServerQueries.Answer;
import dev.baton.cli.ensemble.ServerQueries.Config;
import dev.baton.cli.ensemble.ServerQueries.Srvr;
import dev.baton.cli.net.AdminClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members of an ensemble for their state. It begins with the known servers, reads the list of members from the
 * first one that serves, and asks the others. The client port suffices, so it also finds servers of Apache ZooKeeper.
 *
 * <p>Reading the list needs a session, which shows whether clients can write. If they cannot, the admin HTTP of a server
 * can name the voters.
 *
 * <p>Each question has a thread. The calling thread alone has the answers.
 */
public final class EnsembleProbe {
    private static final Duration WAIT = Duration.ofSeconds(5);

    /**
     * How long a server may leave {@code srvr} without an answer until {@link #runBriefly} expects that it is the leader
     * and hangs. Each run then also waits so long for the admin HTTP. This shows full disks, which are a common reason.
     */
    private static final Duration WAIT_WITHOUT_LEADER = Duration.ofMillis(500);

    /** How long one server may take for a session before the probe asks the others for one, too. */
    private static final Duration WAIT_FOR_FIRST_SESSION = Duration.ofMillis(100);

    /** How long to wait for the other members after the first one has named them. */
    private static final Duration WAIT_FOR_OTHERS = Duration.ofMillis(250);

    /** For later commands, which can take longer than a look at the state. */
    private static final Duration ADMIN_WAIT = Duration.ofSeconds(30);

    private final BatonCommand baton;
    private final boolean isBrief;

    /** Returns the time limit of a step for its default. */
    private final UnaryOperator<Duration> timeout;

    private final ServerQueries queries;
    private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private int pending;

    private final Map<ServerAddress, @Nullable Srvr> servers = new LinkedHashMap<>();

    /** When the probe has asked each server that has not answered yet. */
    private final Map<ServerAddress, Long> unanswered = new HashMap<>();

    private final Map<String, @Nullable Admin> admins = new LinkedHashMap<>();

    /** The machine of each host name. The threads of the questions look for it. */
    private final Map<String, String> machines = new ConcurrentHashMap<>();

    /** Addresses that only the host of a member suggests. */
    private final Set<ServerAddress> guesses = new HashSet<>();

    /** Servers that serve clients, and which the probe has not asked for a session yet. */
    private final Deque<ServerAddress> sessionCandidates = new ArrayDeque<>();

    /** Servers that the probe has asked for a session, and which have not answered, with the time of the request. */
    private final Map<ServerAddress, Long> sessionRequests = new HashMap<>();

    private final Map<ServerAddress, String> sessionProblems = new HashMap<>();

    /** The members as an earlier run, an admin HTTP or a session has named them. Only a session names the observers. */
    private List<Member> list = List.of();

    /** Whether the list comes from a session of this run. */
    private boolean isListFinal;

    /** The steps of a run. Each has its own time limit. */
    private enum Phase {
        FIRST_ANSWER,
        SESSION,
        OTHERS
    }

    private EnsembleProbe(BatonCommand baton, boolean isBrief, UnaryOperator<Duration> timeout) {
        this.timeout = timeout;
        this.baton = baton;
        this.isBrief = isBrief;
        this.queries = new ServerQueries(baton, timeout.apply(WAIT));
    }

    /**
     * Returns the state of all members in the order of their numbers. When a server has named the members, it waits
     * only a short time for them. So a member that is down costs little. The option {@code --timeout} changes this.
     */
    public static EnsembleState run(BatonCommand baton) throws InterruptedException {
        return run(baton, List.of());
    }

    /** Returns the state of all members, as {@link #run(BatonCommand)}, but fails if no server listens. */
    public static EnsembleState require(BatonCommand baton) throws InterruptedException {
        EnsembleState ensemble = run(baton);
        if (ensemble.members().stream().noneMatch(MemberState::isAnswering)) {
            baton.requireListener();
        }
        return ensemble;
    }

    /** Returns the state of all members, as {@link #run(BatonCommand)}, and of other servers. */
    public static EnsembleState run(BatonCommand baton, List<ServerAddress> others) throws InterruptedException {
        return new EnsembleProbe(baton, false, baton::timeout).run(others);
    }

    /** Does the same as {@link #run(BatonCommand, List)}, and ignores the option {@code --timeout}. */
    public static EnsembleState runWithDefaultTimeouts(BatonCommand baton, List<ServerAddress> others)
            throws InterruptedException {
        return new EnsembleProbe(baton, false, UnaryOperator.identity()).run(others);
    }

    /**
     * Returns the state after less than a second, also while the leader hangs. It waits longer for a session only while
     * all known servers answer {@code srvr}: the machine can be busy. While clients cannot write, some members can be
     * missing.
     *
     * @param lastList the members that an earlier run has found, or an empty list
     */
    public static EnsembleState runBriefly(BatonCommand baton, List<Member> lastList) throws InterruptedException {
        EnsembleProbe probe = new EnsembleProbe(baton, true, baton::timeout);
        probe.list = lastList;
        return probe.run(List.of());
    }

    private EnsembleState run(List<ServerAddress> others) throws InterruptedException {
        ServerAddress.parse(baton.servers()).forEach(this::ask);
        others.forEach(this::ask);
        askMembers();
        long start = System.nanoTime();
        long latestEnd = start + timeout.apply(WAIT).toNanos();
        long phaseStart = start;
        Phase phase = Phase.FIRST_ANSWER;
        while (pending > 0) {
            long end = Math.min(latestEnd, endOf(phase, start, phaseStart));
            Answer answer = answers.poll(nextStep(end) - System.nanoTime(), TimeUnit.NANOSECONDS);
            long now = System.nanoTime();
            if (answer != null) {
                pending--;
                on(answer);
            } else if (now >= end) {
                break;
            } else {
                // The first server takes long for its session.
                while (!sessionCandidates.isEmpty()) {
                    requestSession();
                }
            }
            if (phase != phase()) {
                phase = phase();
                phaseStart = now;
            }
        }
        threads.forEach(Thread::interrupt);
        return state();
    }

    private Phase phase() {
        if (servers.values().stream().noneMatch(answer -> answer != null && answer.isFromServer())) {
            return Phase.FIRST_ANSWER;
        }
        return sessionRequests.isEmpty() ? Phase.OTHERS : Phase.SESSION;
    }

    private long endOf(Phase phase, long start, long phaseStart) {
        boolean isLeaderAnswering = isLeaderAnswering();
        long waitStart = phaseStart;
        Duration wait = phase != Phase.OTHERS ? WAIT : isLeaderAnswering ? WAIT_FOR_OTHERS : WAIT_WITHOUT_LEADER;
        if (phase == Phase.SESSION && isBrief && !isLeaderAnswering && !unanswered.isEmpty()) {
            // One of these servers can be the leader.
            waitStart = Math.max(phaseStart, Collections.max(unanswered.values()));
            wait = WAIT_WITHOUT_LEADER;
        }
        // A slow network or machine gives the servers more time.
        return waitStart + Math.max(timeout.apply(wait).toNanos(), (phaseStart - start) / 2);
    }

    private boolean isLeaderAnswering() {
        return servers.values().stream()
                .anyMatch(answer -> answer != null
                        && List.of("leader", "standalone")
                                .contains(answer.lines().getOrDefault("Mode", "")));
    }

    private void on(Answer answer) {
        if (answer instanceof Srvr srvr) {
            servers.put(srvr.from(), srvr);
            unanswered.remove(srvr.from());
            // A server that hangs gives no answer. An interrupt would not end a request to its admin HTTP, and the JVM
            // would wait 300 ms for it at its end.
            askAdmin(srvr.from());
            if (srvr.lines().containsKey("Mode") && !isListFinal) {
                sessionCandidates.add(srvr.from());
            }
        } else if (answer instanceof Config config) {
            sessionRequests.remove(config.from());
            if (config.problem() != null) {
                sessionProblems.put(config.from(), config.problem());
            }
            if (config.text() != null && !isListFinal) {
                onList(config.text());
            }
        } else if (answer instanceof Admin admin) {
            admins.put(admin.url(), admin);
            if (list.isEmpty() && !isListFinal) {
                list = admin.voters();
                askMembers();
            }
        }
        if (sessionRequests.isEmpty()) {
            requestSession();
        }
    }

    private void onList(String config) {
        isListFinal = true;
        list = Member.ofConfig(config);
        sessionCandidates.clear();
        // The session for this question was a transaction, so the known servers seem to be behind.
        servers.forEach((server, answer) -> {
            if (answer != null && answer.isFromServer()) {
                start(() -> queries.srvr(server));
            }
        });
        askMembers();
    }

    /** Returns when the probe should ask the other servers for a session, too, or the end if it has asked all. */
    private long nextStep(long end) {
        return sessionCandidates.isEmpty()
                ? end
                : sessionRequests.values().stream()
                        .mapToLong(request -> request + WAIT_FOR_FIRST_SESSION.toNanos())
                        .reduce(end, Math::min);
    }

    private void requestSession() {
        ServerAddress candidate = sessionCandidates.poll();
        if (candidate != null) {
            sessionRequests.put(candidate, System.nanoTime());
            start(() -> queries.config(candidate));
        }
    }

    private void askMembers() {
        for (Member member : list) {
            ServerAddress client = member.client();
            if (client == null || queries.usesTls()) {
                // A configuration from files lacks the ports of the other members, and none has the ports for TLS. They
                // are probably the same.
                ServerAddress known = servers.keySet().iterator().next();
                guess(new ServerAddress(member.hostForClients(), known.port()));
            }
            if (client != null && queries.usesTls()) {
                guess(client);
            } else if (client != null) {
                ask(client);
            }
        }
    }

    private void guess(ServerAddress server) {
        if (!servers.containsKey(server)) {
            guesses.add(server);
            ask(server);
        }
    }

    private void ask(ServerAddress server) {
        if (!servers.containsKey(server)) {
            servers.put(server, null);
            unanswered.put(server, System.nanoTime());
            start(() -> {
                machines.put(server.host(), machineOf(server));
                return queries.srvr(server);
            });
        }
    }

    private void askAdmin(ServerAddress server) {
        for (String url : baton.adminUrls(server.host())) {
            if (!admins.containsKey(url)) {
                admins.put(url, null);
                start(() -> queries.admin(url));
            }
        }
    }

    private void start(Supplier<Answer> query) {
        pending++;
        Thread thread = new Thread(() -> answers.add(query.get()), "baton-probe");
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** Returns the IP address of a server's machine. All addresses of this machine count as one. */
    static String machineOf(ServerAddress server) {
        try {
            InetAddress address = InetAddress.getByName(server.host());
            boolean here = address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
            return here ? "here" : address.getHostAddress();
        } catch (IOException e) {
            return server.host();
        }
    }

    private EnsembleState state() {
        long now = System.nanoTime();
        sessionRequests.forEach((server, request) -> sessionProblems.put(
                server, "has created no session for " + TimeUnit.NANOSECONDS.toMillis(now - request) + " ms"));
        List<MemberMatch.Server> asked = new ArrayList<>();
        servers.forEach((server, answer) -> asked.add(
                new MemberMatch.Server(stateOf(server, answer), machineOf(server.host()), guesses.contains(server))));
        return new EnsembleState(list, MemberMatch.match(list, asked));
    }

    private String machineOf(String host) {
        return machines.getOrDefault(host, host);
    }

    /** Returns whether an admin HTTP is that of a server, from one of the URLs for the server. */
    private boolean isAdminOf(ServerAddress server, Admin admin) {
        if (admin.metrics() == null || !admin.clientPorts().contains((long) server.port())) {
            return false;
        }
        // A URL without {host} is the same for all servers. The number of its member then shows its machine.
        boolean isShared = servers.keySet().stream()
                .anyMatch(other -> !other.host().equals(server.host())
                        && baton.adminUrls(other.host()).contains(admin.url()));
        return !isShared
                || list.isEmpty()
                || list.stream()
                        .filter(member -> member.id() == admin.id())
                        .anyMatch(member -> machineOf(member.hostForClients()).equals(machineOf(server.host())));
    }

    private MemberState stateOf(ServerAddress server, @Nullable Srvr answer) {
        Admin admin = baton.adminUrls(server.host()).stream()
                .map(admins::get)
                .filter(one -> one != null && isAdminOf(server, one))
                .findFirst()
                .orElse(null);
        // With TLS, the list can have another port of the server, which does not answer.
        boolean isAddressCertain = !queries.usesTls() || answer != null && answer.isFromServer();
        Member member = list.stream()
                .filter(one -> admin == null ? isAddressCertain && server.equals(one.client()) : one.id() == admin.id())
                .findFirst()
                .orElse(null);
        String problem = answer == null ? "no answer in time" : answer.problem();
        return new MemberState(
                server,
                member,
                answer == null ? Map.of() : answer.lines(),
                problem == null ? sessionProblems.get(server) : problem,
                admin == null || admin.metrics() == null ? Map.of() : admin.metrics(),
                admin == null
                        ? null
                        : new AdminClient(admin.url(), baton.auth(), baton.tls(), (int)
                                timeout.apply(ADMIN_WAIT).toMillis()));
    }
}
