package dev.baton.server.admin;

import dev.baton.server.admin.contract.Json;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.wire.SideMessage;
import dev.baton.server.zab.wire.SideMessage.AdminCall;
import dev.baton.server.zab.wire.SideMessage.AdminReply;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays admin commands between members over their quorum connections, so that one admin port is enough to operate the
 * whole ensemble. A command for another learner travels through the leader.
 *
 * <p>The member that receives a command from the operator checks the permissions, and the others trust it, just as they
 * trust the identities in a forwarded write. Credentials never leave that member.
 *
 * <p>Confined to the event loop.
 */
public final class MemberRelay implements ServerEvents {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRelay.class);
    private static final int OK = 200;
    private static final int TIMEOUT_SECONDS = 30;

    /** The limit for outstanding calls, and separately for commands that are executing on behalf of peers. */
    private static final int CALLS_MAX = 32;

    /**
     * The lower limit for admitting a command that neither changes state nor exports all data. Anyone can send most
     * such commands, so they must not crowd out the others.
     */
    private static final int READS_MAX = 16;

    /**
     * The maximum size of a compressed reply. Replies share the quorum connection, so a large one would delay
     * proposals.
     */
    private static final int REPLY_BYTES_MAX = 2 << 20;

    private static final int CONGESTED_REPLY_BYTES_MAX = 1 << 10;
    private static final int JSON_BYTES_MAX = 32 << 20;

    /** A call awaiting a reply from {@code peer}, the first hop on the way to {@code member}. */
    private record Pending(long peer, long member, long sentNanos, CompletableFuture<byte[]> reply) {}

    private record Service(AdminCommands commands, Executor worker) {}

    private final long self;
    private final ServerView view;
    private final Consumer<Consumer<Server>> server;
    private final ScheduledExecutorService eventLoop;
    private final Map<Long, Pending> pending = new HashMap<>();
    private volatile @Nullable Service service;
    private @Nullable Future<?> timer;
    private int executingCount;

    /**
     * The ID of the last relayed call. It starts at an arbitrary value, so that a late reply to a call from before a
     * restart matches no current call.
     */
    private long lastId = System.nanoTime();

    /**
     * @param self this member's server ID
     * @param server passes an input to the state machine
     */
    public MemberRelay(
            long self, ServerView view, Consumer<Consumer<Server>> server, ScheduledExecutorService eventLoop) {
        this.self = self;
        this.view = view;
        this.server = server;
        this.eventLoop = eventLoop;
    }

    /**
     * Starts executing the commands that peers relay to this member. Any thread can call this method.
     *
     * @param worker builds the replies, off the event loop
     */
    public void serve(AdminCommands commands, Executor worker) {
        service = new Service(commands, worker);
    }

    /**
     * Executes a command on another member.
     *
     * @return a future for the reply, to be passed to {@link #decode}, which may fail with an {@link AdminException}
     * @throws AdminException if there is no route to the member
     */
    CompletableFuture<byte[]> call(long member, String name, Map<String, String> parameters) {
        String query = parameters.entrySet().stream()
                .map(one -> URLEncoder.encode(one.getKey(), StandardCharsets.UTF_8) + "="
                        + URLEncoder.encode(one.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return call(member, name + "?" + query);
    }

    private CompletableFuture<byte[]> call(long member, String command) {
        long peer = nextHop(member);
        requireRoom(pending.size(), command);
        long id = ++lastId;
        Pending call = new Pending(peer, member, System.nanoTime(), new CompletableFuture<>());
        pending.put(id, call);
        send(peer, new AdminCall(id, member, command));
        scheduleCheck();
        return call.reply();
    }

    private void requireRoom(int count, String command) {
        AdminCommand<?> known = commandOf(command);
        if (count >= (known != null && known.access().isCritical() ? CALLS_MAX : READS_MAX)) {
            throw AdminException.unavailable("Member " + self + " is relaying too many commands. Try again later.");
        }
    }

    private static @Nullable AdminCommand<?> commandOf(String command) {
        return CommandTable.find(command.split("\\?", 2)[0]);
    }

    private long nextHop(long member) {
        if (view.relaysAdminCommands(member)) {
            return member;
        }
        EnsembleConfig config = view.ensembleConfig();
        if (config == null) {
            throw AdminException.unavailable("This is a standalone server, not a member of an ensemble.");
        }
        if (!config.members().containsKey(member)) {
            throw AdminException.badRequest("The ensemble has no member " + member + ".");
        }
        ServerMode mode = view.ensemble().mode();
        if (!mode.isServing()) {
            throw AdminException.unavailable(
                    "Member " + self + " has no leader, so it cannot relay a command to member " + member + ".");
        }
        if (mode == ServerMode.LEADER) {
            throw AdminException.unavailable(
                    "Member " + member
                            + " is not connected to the leader, or it runs Apache ZooKeeper, which accepts no relayed commands.");
        }
        long master = view.master();
        if (!view.relaysAdminCommands(master)) {
            throw AdminException.unavailable("Member " + self + " follows member " + master
                    + ", which runs Apache ZooKeeper and accepts no relayed commands.");
        }
        return master;
    }

    private void send(long peer, SideMessage message) {
        server.accept(machine -> machine.sendAdminMessage(peer, message));
    }

    private void scheduleCheck() {
        if (timer == null && !pending.isEmpty()) {
            timer = eventLoop.schedule(this::check, 1, TimeUnit.SECONDS);
        }
    }

    /** Fails the calls whose peer has disconnected, or whose timeout has elapsed. */
    private void check() {
        timer = null;
        Map.copyOf(pending).forEach((id, call) -> {
            if (!view.relaysAdminCommands(call.peer())) {
                pending.remove(id);
                interrupt(call);
            } else if (System.nanoTime() - call.sentNanos() > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
                pending.remove(id);
                call.reply()
                        .completeExceptionally(AdminException.unavailable("Member " + call.member()
                                + " did not respond within " + TIMEOUT_SECONDS
                                + " s. It may still execute the command."));
            }
        });
        scheduleCheck();
    }

    private static void interrupt(Pending call) {
        call.reply()
                .completeExceptionally(AdminException.disconnected("The connection to member " + call.member()
                        + " was closed before it responded. It may have executed the command."));
    }

    @Override
    public void roleChanged(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
        List<Pending> interrupted = List.copyOf(pending.values());
        pending.clear();
        interrupted.forEach(MemberRelay::interrupt);
    }

    @Override
    public void adminReply(long peer, AdminReply reply) {
        Pending call = pending.get(reply.id());
        if (call == null || call.peer() != peer) {
            return;
        }
        pending.remove(reply.id());
        if (reply.status() == OK) {
            call.reply().complete(reply.body());
        } else {
            String message = new String(reply.body(), StandardCharsets.UTF_8);
            call.reply().completeExceptionally(AdminException.relayed(reply.status(), message));
        }
    }

    @Override
    public void adminCall(long peer, AdminCall call) {
        CompletableFuture<byte[]> result;
        try {
            requireRoom(executingCount, call.command());
            result = call.member() == self ? execute(peer, call.command()) : call(call.member(), call.command());
        } catch (AdminException e) {
            send(peer, refusal(call, e));
            return;
        }
        executingCount++;
        result.whenCompleteAsync(
                (body, failure) -> {
                    executingCount--;
                    send(peer, body == null ? refusal(call, failure) : reply(peer, call, body));
                },
                eventLoop);
    }

    private CompletableFuture<byte[]> execute(long peer, String line) {
        Service serving = service;
        if (serving == null) {
            throw AdminException.unavailable(
                    "Member " + self + " does not execute admin commands, because it has admin.enableServer=false.");
        }
        AdminCommand<?> command = commandOf(line);
        if (command == null || !CommandTable.isRelayable(command)) {
            throw AdminException.notFound("Member " + self + " does not accept this command from another member.");
        }
        Map<String, String> parameters = parametersOf(line);
        if (command.access().isCritical()) {
            LOG.info("operator command={} relayedBy={}", command.name(), peer);
        }
        return serving.commands().runRelayed(command, parameters, serving.worker(), answer -> encode(answer.json()));
    }

    private static Map<String, String> parametersOf(String line) {
        Map<String, String> parameters = new HashMap<>();
        try {
            for (String pair : line.substring(line.indexOf('?') + 1).split("&", -1)) {
                String[] parts = pair.split("=", 2);
                if (parts.length == 2) {
                    parameters.put(
                            URLDecoder.decode(parts[0], StandardCharsets.UTF_8),
                            URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
                }
            }
        } catch (IllegalArgumentException e) {
            throw AdminException.badRequest("The parameters of the relayed command are not URL-encoded.");
        }
        return parameters;
    }

    private AdminReply reply(long peer, AdminCall call, byte[] body) {
        if (body.length > (view.isCongested(peer) ? CONGESTED_REPLY_BYTES_MAX : REPLY_BYTES_MAX)) {
            return refusal(
                    call,
                    AdminException.unavailable("The response of member " + call.member()
                            + " is too large to relay right now. Send the command to that member's admin port."));
        }
        return new AdminReply(call.id(), OK, body);
    }

    private AdminReply refusal(AdminCall call, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        AdminException refusal;
        if (cause instanceof AdminException known) {
            refusal = known;
        } else {
            LOG.error("relayed command failed", cause);
            refusal = AdminException.failed("The command failed on member " + self + ": " + cause);
        }
        return new AdminReply(
                call.id(),
                refusal.error().status(),
                String.valueOf(refusal.getMessage()).getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] encode(JsonObject json) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(json.toBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes the reply to a relayed command. Any thread can call this method.
     *
     * @throws AdminException if the reply is malformed or too large
     */
    static JsonObject decode(byte[] reply) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(reply))) {
            // Oversized JSON is truncated here, and then fails to parse.
            return new JsonObject().withAll(Json.readObject(new ByteArrayInputStream(in.readNBytes(JSON_BYTES_MAX))));
        } catch (IOException e) {
            throw AdminException.failed("Cannot read the response of the other member: " + e.getMessage());
        }
    }
}
