package dev.baton.cli.ensemble;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.ServerQueries.Admin;
import dev.baton.cli.ensemble.ServerQueries.Answer;
import dev.baton.cli.ensemble.ServerQueries.Config;
import dev.baton.cli.ensemble.ServerQueries.Srvr;
import dev.baton.cli.net.AdminClient;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Limit;
import dev.baton.server.quorum.QuorumVerifier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queries the state of all members of an ensemble. It starts with the known servers, reads the member list from the
 * first one that is serving, and then queries the others. Only the client port is required, so this also works with
 * Apache ZooKeeper.
 *
 * <p>Reading the list requires a session, which also shows whether clients can write. If they cannot, a server's admin
 * HTTP endpoint can still list the voters.
 *
 * <p>{@link RelayedMembers} then fills in the members that this machine cannot reach directly.
 *
 * <p>Each query runs on its own thread. The results are confined to the calling thread.
 */
public final class EnsembleProbe {
    /** The name that {@link #machineOf} returns for this machine. */
    static final String HERE = "here";

    private static final Duration WAIT = Duration.ofSeconds(5);

    /** How long {@link #runBriefly} waits for relayed responses. Only a member that hangs takes that long. */
    private static final Duration WAIT_FOR_RELAY = Duration.ofSeconds(2);

    /**
     * How long {@link #runBriefly} waits for a response to {@code srvr} before it assumes that the server is a hung
     * leader. If no leader responds, every probe also waits this long for the admin HTTP endpoints, because they can
     * reveal a full disk, which is a common cause of a missing leader.
     */
    private static final Duration WAIT_WITHOUT_LEADER = Duration.ofMillis(500);

    /** How long to wait for a session on one server before also requesting one from the others. */
    private static final Duration WAIT_FOR_FIRST_SESSION = Duration.ofMillis(100);

    /**
     * How long to wait for the remaining members to respond once the member list is known and the leader has responded.
     */
    private static final Duration WAIT_FOR_OTHERS = Duration.ofMillis(250);

    /** The timeout for later admin commands, which can take longer than a status query. */
    private static final Duration ADMIN_WAIT = Duration.ofSeconds(30);

    private final BatonCommand baton;
    private final boolean isBrief;

    /** Returns the timeout to use for a step of the probe, given that step's default timeout. */
    private final UnaryOperator<Duration> timeout;

    private final ServerQueries queries;
    private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private int pending;

    private final Map<ServerAddress, @Nullable Srvr> servers = new LinkedHashMap<>();

    /** When each server that has not responded yet was queried. */
    private final Map<ServerAddress, Long> unanswered = new HashMap<>();

    private final Map<String, @Nullable Admin> admins = new LinkedHashMap<>();

    /** Maps each host name to an ID of the machine that it resolves to. Filled in by the query threads. */
    private final Map<String, String> machines = new ConcurrentHashMap<>();

    /** The client addresses that were only guessed from a member's host. */
    private final Set<ServerAddress> guesses = new HashSet<>();

    /** The servers that are serving clients and have not been asked for a session yet. */
    private final Deque<ServerAddress> sessionCandidates = new ArrayDeque<>();

    /** The servers with an outstanding session request, and when it was sent. */
    private final Map<ServerAddress, Long> sessionRequests = new HashMap<>();

    private final Map<ServerAddress, String> sessionProblems = new HashMap<>();
    private final Map<ServerAddress, Config> sessions = new HashMap<>();

    /**
     * The member list, taken from an earlier probe, from an admin HTTP endpoint or through a client session. An admin
     * HTTP endpoint lists only the voters, whereas a session also reveals the observers.
     */
    private List<Member> list = List.of();

    /** The quorum rule of a configuration with groups, or null. */
    private @Nullable QuorumVerifier groups;

    /** Whether the member list was read through a session during this run. */
    private boolean isListFinal;

    /** The server whose session supplied the member list, or null. */
    private @Nullable ServerAddress listSource;

    /** The longest time that a server took to answer a query, which shows how slow the network or this machine is. */
    private final AtomicLong slowestAnswerNanos = new AtomicLong();

    /** The phases of a run, each with its own timeout. */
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
     * Returns the state of all members, ordered by server ID. Once a server has listed the members, the probe waits
     * only briefly for them, so a member that is down causes little delay. The {@code --timeout} option overrides this.
     */
    public static EnsembleState run(BatonCommand baton) throws InterruptedException {
        return run(baton, List.of());
    }

    /**
     * Returns the state of all members, and gives each of them the full timeout. This is for commands that would do the
     * wrong thing if they mistook a slow member for a missing one.
     */
    public static EnsembleState runPatiently(BatonCommand baton) throws InterruptedException {
        return runPatiently(baton, ServerAddress.parse(baton.servers()));
    }

    /** Like {@link #runPatiently(BatonCommand)}, but starts with the given servers instead of the connect string. */
    public static EnsembleState runPatiently(BatonCommand baton, List<ServerAddress> first)
            throws InterruptedException {
        return new EnsembleProbe(baton, false, unused -> baton.timeout(WAIT)).run(first);
    }

    /** Returns the IDs of the voters that a server has read from its own file, or none if it does not tell. */
    public static Set<Long> votersInFileOf(BatonCommand baton, ServerAddress server) {
        String config =
                new ServerQueries(baton, baton.timeout(WAIT)).config(server).text();
        return config == null ? Set.of() : voterIds(Member.ofConfig(config));
    }

    /** Like {@link #runPatiently}, but fails if no server is listening. */
    public static EnsembleState require(BatonCommand baton) throws InterruptedException {
        EnsembleState ensemble = runPatiently(baton);
        if (ensemble.members().stream().noneMatch(MemberState::isAnswering)) {
            baton.requireListener();
        }
        return ensemble;
    }

    /** Like {@link #run(BatonCommand)}, but also queries the given servers. */
    public static EnsembleState run(BatonCommand baton, List<ServerAddress> others) throws InterruptedException {
        return new EnsembleProbe(baton, false, baton::timeout)
                .run(Stream.concat(ServerAddress.parse(baton.servers()).stream(), others.stream())
                        .toList());
    }

    /**
     * Returns the state of the ensemble quickly, normally in less than a second even if the leader hangs. The probe
     * waits longer if all known servers answer {@code srvr}, or if the responses so far were slow, because the machine
     * may just be busy. If clients cannot write, the result may lack some members.
     *
     * @param lastList the members that an earlier run has found, or an empty list
     */
    public static EnsembleState runBriefly(BatonCommand baton, List<Member> lastList) throws InterruptedException {
        EnsembleProbe probe = new EnsembleProbe(baton, true, baton::timeout);
        probe.list = lastList;
        return probe.run(ServerAddress.parse(baton.servers()));
    }

    private EnsembleState run(List<ServerAddress> first) throws InterruptedException {
        baton.expectResponse();
        first.forEach(this::ask);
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
                // The first server is slow to create a session, so try the others too.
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
        if (phase == Phase.OTHERS && dependsOnRelay()) {
            wait = WAIT;
        }
        if (phase == Phase.SESSION && isBrief && !isLeaderAnswering && !unanswered.isEmpty()) {
            // A server that has not responded yet may be the leader, so wait briefly for it. The wait is measured from
            // the most recent unanswered query.
            waitStart = Math.max(phaseStart, Collections.max(unanswered.values()));
            wait = WAIT_WITHOUT_LEADER;
        }
        // On a slow network or a busy machine, a fixed limit would report healthy servers as unreachable.
        long slowWait = Math.max((phaseStart - start) / 2, 2 * slowestAnswerNanos.get());
        return waitStart + Math.max(timeout.apply(wait).toNanos(), slowWait);
    }

    /**
     * Returns whether the probe must wait for a pending admin HTTP query because no member has responded at its listed
     * address. In that case the members can be reached only by relaying through an admin port.
     */
    private boolean dependsOnRelay() {
        RelayedMembers relayed = relayedMembers();
        return admins.containsValue(null)
                && servers.values().stream()
                        .allMatch(answer ->
                                answer == null || !answer.isFromServer() || relayed.isUnlisted(answer.from()));
    }

    private RelayedMembers relayedMembers() {
        return new RelayedMembers(list, queries, this::machineOf);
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
            // Query the admin endpoint only once the server has responded. An interrupt would not abort a request to a
            // hung server, and the JVM would wait 300 ms for it on exit.
            askAdmin(srvr.from());
            // A leader with leaderServes=no refuses the session, which says nothing about whether clients can write.
            boolean refusesClients = MemberState.conditionsOf(srvr.lines()).contains(Condition.NO_CLIENTS);
            if (srvr.lines().containsKey("Mode") && !isListFinal && !refusesClients) {
                sessionCandidates.add(srvr.from());
            }
        } else if (answer instanceof Config config) {
            sessionRequests.remove(config.from());
            sessions.put(config.from(), config);
            if (config.problem() != null) {
                sessionProblems.put(config.from(), config.problem());
            }
            if (config.text() != null && !isListFinal) {
                onList(config.from(), config.text());
            }
        } else if (answer instanceof Admin admin) {
            admins.put(admin.url(), admin);
            if (!isListFinal
                    && !admin.hierarchicalConfig().isEmpty()
                    && (list.isEmpty() || relayedMembers().canRelay(admin))) {
                groups = groupsOf(admin.hierarchicalConfig());
            }
            if (list.isEmpty() && !isListFinal) {
                list = servers.keySet().stream()
                        .filter(server -> adminUrls(server).contains(admin.url())
                                && admin.clientPorts().contains((long) server.port()))
                        .findFirst()
                        .map(source -> listedBy(source, admin.voters()))
                        .orElse(admin.voters());
                askMembers();
            }
        }
        if (listSource != null) {
            preferActiveVoters(listSource);
        }
        if (sessionRequests.isEmpty()) {
            requestSession();
        }
    }

    /**
     * Replaces the voters that were read through a session with those that the server's admin port reports, if the two
     * differ. While the members' static configuration files disagree, a session shows only the list in that server's
     * own file, whereas the admin port shows the voters that actually form the quorum.
     */
    private void preferActiveVoters(ServerAddress source) {
        Admin admin = adminOf(source);
        if (admin == null
                || admin.voters().isEmpty()
                || voterIds(admin.voters()).equals(voterIds(list))
                || relayedMembers().isForeign(source, admin.voters())) {
            return;
        }
        Set<Long> voters = voterIds(admin.voters());
        list = Stream.concat(
                        listedBy(source, admin.voters()).stream(),
                        list.stream().filter(member -> !member.voter() && !voters.contains(member.id())))
                .toList();
        groups = groupsOf(admin.hierarchicalConfig());
        askMembers();
    }

    private static Set<Long> voterIds(List<Member> members) {
        return members.stream().filter(Member::voter).map(Member::id).collect(Collectors.toSet());
    }

    private static List<Member> listedBy(ServerAddress source, List<Member> members) {
        return members.stream().map(member -> member.listedBy(source)).toList();
    }

    private static @Nullable QuorumVerifier groupsOf(String config) {
        return config.contains("group.") ? QuorumVerifier.of(EnsembleConfig.parse(config)) : null;
    }

    private void onList(ServerAddress source, String config) {
        isListFinal = true;
        listSource = source;
        list = listedBy(source, Member.ofConfig(config));
        groups = groupsOf(config);
        sessionCandidates.clear();
        // Query the servers again. Creating the probe's session was a transaction, so their earlier responses would
        // make them appear to lag.
        servers.forEach((server, answer) -> {
            if (answer != null && answer.isFromServer()) {
                start(() -> queries.srvr(server));
            }
        });
        askMembers();
    }

    /** Returns when to request a session from the other servers too, or the deadline if all have been asked. */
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
                // A static configuration lacks the other members' client ports, and no configuration lists TLS ports.
                // Assume that they are the same as the known server's.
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

    /**
     * Returns the candidate URLs of a server's admin port. By default that port listens on loopback only, so a server
     * on this machine does not respond under its own name.
     */
    private List<String> adminUrls(ServerAddress server) {
        List<String> urls = new ArrayList<>(baton.adminUrls(server.host()));
        if (HERE.equals(machineOf(server.host())) && !isLoopbackLiteral(server)) {
            urls.addAll(baton.adminUrls("localhost"));
        }
        return urls;
    }

    private void askAdmin(ServerAddress server) {
        for (String url : adminUrls(server)) {
            if (!admins.containsKey(url)) {
                admins.put(url, null);
                start(() -> queries.admin(url));
            }
        }
    }

    private void start(Supplier<Answer> query) {
        pending++;
        Thread thread = new Thread(() -> answers.add(timed(query)), "baton-probe");
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private Answer timed(Supplier<Answer> query) {
        long start = System.nanoTime();
        Answer answer = query.get();
        // Measure only srvr and admin responses. Creating a session also waits for the leader and the disks, so its
        // duration says nothing about the network.
        if (answer instanceof Srvr srvr && srvr.isFromServer()
                || answer instanceof Admin admin && admin.metrics() != null) {
            slowestAnswerNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        }
        return answer;
    }

    /** Returns whether a server is on this machine but is specified by a name other than a loopback address. */
    public static boolean hasLoopbackAlias(ServerAddress server) {
        return !isLoopbackLiteral(server) && HERE.equals(machineOf(server));
    }

    private static boolean isLoopbackLiteral(ServerAddress server) {
        return server.host().matches("127\\.[\\d.]+|::1");
    }

    /**
     * Returns the IP address that identifies a server's machine. All addresses of this machine map to the same value.
     */
    static String machineOf(ServerAddress server) {
        try {
            InetAddress address = InetAddress.getByName(server.host());
            boolean here = address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
            return here ? HERE : address.getHostAddress();
        } catch (IOException e) {
            return server.host();
        }
    }

    private EnsembleState state() throws InterruptedException {
        long now = System.nanoTime();
        sessionRequests.forEach((server, request) -> sessionProblems.put(
                server, "did not create a session within " + TimeUnit.NANOSECONDS.toMillis(now - request) + " ms"));
        List<MemberMatch.Server> asked = new ArrayList<>();
        servers.forEach((server, answer) -> asked.add(
                new MemberMatch.Server(stateOf(server, answer), machineOf(server.host()), guesses.contains(server))));
        RelayedMembers relayed = relayedMembers();
        // Sort the servers at listed addresses first. An unlisted address may be a load balancer, whose responses can
        // come from different members.
        asked.sort(
                Comparator.comparing(server -> relayed.isUnlisted(server.state().address())));
        List<MemberState> states = relayed.identify(
                MemberMatch.match(list, asked), server -> sessions.computeIfAbsent(server, queries::config));
        RelayedMembers.Gateway gateway = gateway(relayed);
        if (gateway != null) {
            int port = servers.keySet().iterator().next().port();
            Duration wait = timeout.apply(isBrief ? WAIT_FOR_RELAY : WAIT).plusNanos(slowestAnswerNanos.get());
            // Relayed queries pass through the leader. If no session could be created, the leader is missing or hung,
            // so a brief probe skips relaying and queries only the member that the admin port belongs to.
            boolean hasSession = sessions.values().stream().anyMatch(session -> session.problem() == null);
            states = relayed.complete(states, gateway, port, isBrief, hasSession || !isBrief, wait);
        }
        List<ServerAddress> foreign = states.stream()
                .filter(state -> state.member() == null && relayed.isForeign(state.address(), listOf(state.address())))
                .map(MemberState::address)
                .toList();
        return new EnsembleState(list, states, groups, foreign);
    }

    /** Returns the member list read through a session on a server, or an empty list if the server provided none. */
    private List<Member> listOf(ServerAddress server) {
        Config session = sessions.get(server);
        return session == null || session.text() == null ? List.of() : Member.ofConfig(session.text());
    }

    /** Returns an admin port that can relay commands, preferably one on this machine, or null if there is none. */
    private RelayedMembers.@Nullable Gateway gateway(RelayedMembers relayed) {
        RelayedMembers.Gateway gateway = null;
        for (Admin admin : admins.values()) {
            if (admin != null && relayed.canRelay(admin) && (gateway == null || !gateway.local())) {
                boolean local = baton.adminUrls("localhost").contains(admin.url())
                        || servers.keySet().stream()
                                .anyMatch(server -> HERE.equals(machineOf(server.host()))
                                        && adminUrls(server).contains(admin.url()));
                gateway = new RelayedMembers.Gateway(
                        clientOf(admin), admin.id(), local, Objects.requireNonNull(admin.metrics()));
            }
        }
        return gateway;
    }

    private AdminClient clientOf(Admin admin) {
        AdminClient client = new AdminClient(admin.url(), baton.auth(), baton.tls(), (int)
                timeout.apply(ADMIN_WAIT).toMillis());
        return admin.voters().isEmpty() ? client : client.forMember(admin.id());
    }

    private String machineOf(String host) {
        return machines.getOrDefault(host, host);
    }

    /** Returns whether an admin HTTP endpoint, found at one of a server's candidate URLs, belongs to that server. */
    private boolean isAdminOf(ServerAddress server, Admin admin) {
        if (admin.metrics() == null || !admin.clientPorts().contains((long) server.port())) {
            return false;
        }
        // An admin URL without {host} is the same for all servers, so use the server ID in the response to tell which
        // server answered.
        boolean isShared = servers.keySet().stream()
                .anyMatch(other -> !other.host().equals(server.host())
                        && baton.adminUrls(other.host()).contains(admin.url()));
        return !isShared
                || list.isEmpty()
                || list.stream()
                        .filter(member -> member.id() == admin.id())
                        .anyMatch(member -> machineOf(member.hostForClients()).equals(machineOf(server.host())));
    }

    private @Nullable Admin adminOf(ServerAddress server) {
        return adminUrls(server).stream()
                .map(admins::get)
                .filter(one -> one != null && isAdminOf(server, one))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the ID of the member that a server should be shown as. That is the ID that the server reports, unless the
     * member list has a different member at the server's address. Without this exception, a server with the wrong
     * {@code myid} would be hidden as a duplicate of the member that really has that ID.
     */
    private long memberIdOf(ServerAddress server, Admin admin) {
        List<Long> listedHere = list.stream()
                .filter(one -> !one.hasWildcardHost())
                .filter(one -> one.client() == null ? one.host().equals(server.host()) : server.equals(one.client()))
                .map(Member::id)
                .toList();
        boolean isListed = list.stream().anyMatch(one -> one.id() == admin.id());
        return isListed && listedHere.size() == 1 ? listedHere.get(0) : admin.id();
    }

    private MemberState stateOf(ServerAddress server, @Nullable Srvr answer) {
        Admin admin = adminOf(server);
        // With TLS, the member list may contain plaintext ports, which do not answer TLS queries. So match a server to
        // a member by address only if the server has responded at that address.
        boolean isAddressCertain = !queries.usesTls() || answer != null && answer.isFromServer();
        // Server IDs are unique only within an ensemble.
        boolean isForeign = admin != null && relayedMembers().isForeign(server, admin.voters());
        Member member = list.stream()
                .filter(one -> !isForeign)
                .filter(one -> admin == null
                        ? isAddressCertain && server.equals(one.client())
                        : one.id() == memberIdOf(server, admin))
                .findFirst()
                .orElse(null);
        String problem = answer == null ? "timed out" : answer.problem();
        return new MemberState(
                server,
                member,
                answer == null ? Map.of() : answer.lines(),
                answer != null && problem == null ? sessionProblemOf(answer) : problem,
                admin == null || admin.metrics() == null ? Map.of() : admin.metrics(),
                admin == null ? null : clientOf(admin));
    }

    /** Returns why a server that is serving has not created a session, unless that concerns only this machine. */
    private @Nullable String sessionProblemOf(Srvr answer) {
        String problem = sessionProblems.get(answer.from());
        boolean refusesAddress =
                MemberState.conditionsOf(answer.lines()).contains(Condition.at(Limit.CONNECTIONS_PER_ADDRESS));
        return problem != null && refusesAddress && !problem.contains("timed out") ? null : problem;
    }
}
