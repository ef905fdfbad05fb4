package dev.baton.cli.ensemble;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.AdminClient.Rejection;
import dev.baton.server.admin.AdminError;
import dev.baton.server.admin.contract.MemberSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the admin ports that answer, and chooses the one that takes the commands for each member. */
final class AdminPorts {
    /** The timeout for admin commands, which can take longer than a status query. */
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final ServerAccess access;
    private final ServerQueries queries;
    private final Set<String> asked = new HashSet<>();
    private final List<Port> ports = new ArrayList<>();

    /** The client ports of the servers whose admin ports are wanted. */
    private final Set<Long> wanted = new HashSet<>();

    /** @param view what a Baton server reports, or null for Apache ZooKeeper */
    private record Port(
            AdminClient client,
            long id,
            List<Long> clientPorts,
            @Nullable AdminView view) {
        boolean relays() {
            return view != null && view.relays();
        }

        boolean isOf(ServerAddress server) {
            return clientPorts.contains((long) server.port())
                    && client.address().sharesMachineWith(server);
        }
    }

    AdminPorts(ServerAccess access, ServerQueries queries) {
        this.access = access;
        this.queries = queries;
    }

    /** Tries the admin ports of some servers, and notes each one that accepts a connection but is of no use. */
    void find(List<MemberState> servers) throws InterruptedException {
        Set<String> urls = new LinkedHashSet<>();
        for (MemberState server : servers) {
            ServerAddress address = server.address();
            wanted.add((long) address.port());
            // A server that hangs would only cost another timeout.
            if (!server.hasTimedOut() || servers.stream().allMatch(MemberState::hasTimedOut)) {
                // By default, an admin port listens on loopback only.
                urls.addAll(access.adminUrls(address.hasLoopbackAlias() ? "localhost" : address.host()));
                urls.addAll(access.adminUrls(address.host()));
            }
        }
        urls.removeAll(asked);
        asked.addAll(urls);
        // Any program may listen on these ports, so the queries that identify them carry no credentials.
        List<AdminClient> clients =
                urls.stream().map(url -> AdminClient.of(access, url, WAIT)).toList();
        Map<AdminClient, Boolean> listening = queries.askAll(clients, true, AdminClient::isListening);
        List<AdminClient> open = clients.stream()
                .filter(client -> listening.getOrDefault(client, false))
                .toList();
        Map<AdminClient, Optional<Port>> answers = queries.askAll(open, false, this::ask);
        for (AdminClient client : open) {
            Optional<Port> answer = answers.get(client);
            if (answer == null) {
                queries.note(client.url() + " did not respond in time.");
            } else {
                answer.ifPresent(ports::add);
            }
        }
    }

    private Optional<Port> ask(AdminClient client) {
        try {
            AdminView view = AdminView.of(client);
            MemberSummary summary = view.summary();
            List<Long> clientPorts = List.of((long) summary.clientPort(), (long) summary.secureClientPort());
            return Optional.of(new Port(client, summary.serverId(), clientPorts, view));
        } catch (CommandException e) {
            if (e.exitCode() != ExitCode.VERSION) {
                // By default, a server refuses commands at all addresses but localhost, so that is no fault.
                boolean isDefault = e instanceof Rejection rejection && rejection.error() == AdminError.PROBES_ONLY;
                if (client.isTyped() || !isDefault) {
                    queries.note(String.valueOf(e.getMessage()));
                }
                return Optional.empty();
            }
        }
        // This is Apache ZooKeeper, or some other program on port 8080.
        Map<String, @Nullable Object> answer = client.tryGet("configuration").orElse(Map.of());
        return answer.get("server_id") instanceof Long id && answer.get("client_port") instanceof Long port
                ? Optional.of(new Port(client, id, List.of(port), null))
                : Optional.empty();
    }

    /**
     * Returns whether a port belongs to the wanted ensemble rather than to another one on the same host. A URL without
     * {@code {host}} is the operator's own choice, and may be a tunnel, behind which the client ports differ.
     */
    private boolean isWanted(Port port) {
        AdminView view = port.view();
        return port.client().isTyped()
                || port.clientPorts().stream().anyMatch(wanted::contains)
                || view != null
                        && view.members().stream()
                                .map(Member::client)
                                .anyMatch(client -> client != null && wanted.contains((long) client.port()));
    }

    /** Returns the view of a Baton member, preferably of one that has a leader, or null if there is none. */
    @Nullable
    AdminView bestView() {
        return ports.stream()
                .filter(this::isWanted)
                .flatMap(port -> Stream.ofNullable(port.view()))
                .min(Comparator.comparing(view -> !view.relays()))
                .orElse(null);
    }

    /** Returns the ID that a server's own admin port reports, or -1. */
    long idAt(ServerAddress server) {
        return ports.stream()
                .filter(port -> port.isOf(server))
                .mapToLong(Port::id)
                .findFirst()
                .orElse(-1);
    }

    /** Adds an admin client and the metrics to each server for which some port answers. */
    List<MemberState> attachTo(List<MemberState> states) throws InterruptedException {
        // A relayed command hangs along with the leader.
        boolean relaying = states.stream().anyMatch(MemberState::isLeader);
        Map<MemberState, MemberState> attached = queries.askAll(
                states.stream().filter(MemberState::isAnswering).toList(), false, state -> attachTo(state, relaying));
        return states.stream().map(state -> attached.getOrDefault(state, state)).toList();
    }

    private MemberState attachTo(MemberState state, boolean relaying) {
        long id = state.id();
        boolean byId = relaying && id >= 0 && state.isServing() && !state.isApache() && !state.isStandalone();
        // A standalone server has no ID, and behind a tunnel its ports do not match either.
        boolean isViewed = id < 0 && state.isRelayed();
        List<Port> routes = ports.stream()
                .filter(this::isWanted)
                .filter(port -> port.id() == id
                        || (byId
                                ? port.relays()
                                : port.isOf(state.address()) || isViewed && Objects.equals(port.view(), bestView())))
                // A loopback port comes first, because it may need no credentials.
                .sorted(Comparator.comparing(
                                (Port port) -> !port.client().address().isLoopback())
                        .thenComparing(port -> !port.client().maySendCredentials())
                        .thenComparing(port -> port.id() != id)
                        .thenComparing(port -> !port.isOf(state.address())))
                .toList();
        for (Port port : routes) {
            // Always name the member, because a load balancer could send each request to a different one.
            AdminClient admin = port.client().forMember(byId ? id : port.id());
            Optional<Map<String, @Nullable Object>> metrics = admin.tryGet("monitor");
            if (metrics.isPresent()) {
                return state.withAdmin(admin.withAuth(access.auth()), metrics.get());
            }
        }
        return state;
    }
}
