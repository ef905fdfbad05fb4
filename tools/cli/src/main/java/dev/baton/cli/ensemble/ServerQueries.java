package dev.baton.cli.ensemble;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.FourLetterWord;
import dev.baton.cli.net.ShortSession;
import dev.baton.client.AuthInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Individual queries to a server. Each method blocks, and returns a result even if the server does not respond. */
final class ServerQueries {
    private final @Nullable SSLContext tls;
    private final @Nullable AuthInfo auth;
    private final int timeoutMillis;

    /** A server's response to a query. */
    sealed interface Answer permits Srvr, Config, Admin {}

    /**
     * The response to {@code srvr}.
     *
     * @param lines the response lines; empty if the server is not serving clients
     * @param problem why the server is not serving, or null
     */
    record Srvr(
            ServerAddress from,
            Map<String, String> lines,
            @Nullable String problem) implements Answer {
        /** Returns whether the server responded, with or without a quorum. */
        boolean isFromServer() {
            return !lines.isEmpty() || problem != null && problem.contains("not currently serving");
        }
    }

    /**
     * The ensemble configuration, as read through a session.
     *
     * @param text the configuration, or null if the server did not provide it
     * @param problem why the server created no session, or null
     * @param serverIdByte the low byte of the ID of the server that created the session, or -1
     */
    record Config(
            ServerAddress from,
            @Nullable String text,
            @Nullable String problem,
            int serverIdByte) implements Answer {
        Config(ServerAddress from, @Nullable String text, @Nullable String problem) {
            this(from, text, problem, -1);
        }
    }

    /**
     * The responses from the admin HTTP endpoint.
     *
     * @param clientPorts the server's plaintext and TLS client ports
     * @param voters the voting members; empty for a standalone server
     * @param hierarchicalConfig the configuration if the server reports groups or weights; otherwise empty
     * @param metrics the server's metrics, or null if the endpoint did not respond
     */
    record Admin(
            String url,
            long id,
            List<Long> clientPorts,
            List<Member> voters,
            String hierarchicalConfig,
            @Nullable Map<String, @Nullable Object> metrics)
            implements Answer {}

    ServerQueries(BatonCommand baton, Duration timeout) {
        this.tls = baton.tls();
        this.auth = baton.auth();
        this.timeoutMillis = (int) timeout.toMillis();
    }

    boolean usesTls() {
        return tls != null;
    }

    Srvr srvr(ServerAddress server) {
        try {
            return parseSrvr(server, FourLetterWord.ask(server, "srvr", tls, timeoutMillis));
        } catch (IOException e) {
            return new Srvr(server, Map.of(), String.valueOf(e.getMessage()));
        }
    }

    Srvr parseSrvr(ServerAddress server, String text) {
        Map<String, String> lines = new LinkedHashMap<>();
        text.lines().filter(line -> line.contains(": ")).forEach(line -> {
            int colon = line.indexOf(": ");
            lines.put(line.substring(0, colon), line.substring(colon + 2));
        });
        String problem = FourLetterWord.isRefused(text) ? "srvr is not in 4lw.commands.whitelist" : text.strip();
        if (problem.isEmpty()) {
            problem = "the server closed the connection" + (tls == null ? ". If this is a TLS port, add --tls" : "")
                    + ". It may have reached maxClientCnxns, maxCnxns or its open file limit";
        }
        return new Srvr(server, lines, lines.containsKey("Mode") ? null : problem);
    }

    Config config(ServerAddress server) {
        try (ShortSession session = ShortSession.open(server, tls, timeoutMillis)) {
            if (!authenticate(session)) {
                return new Config(server, null, null);
            }
            session.sync();
            return new Config(server, configOf(session), null, session.serverIdByte());
        } catch (IOException | RuntimeException e) {
            return new Config(server, null, "cannot create a session: " + e.getMessage());
        }
    }

    /** Authenticates the session, and returns false if the server rejects the operator's credentials. */
    private boolean authenticate(ShortSession session) {
        try {
            if (auth != null) {
                session.authenticate(auth);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Reads the ensemble configuration. Returns null if the server refuses, for example because it requires a login.
     */
    private static @Nullable String configOf(ShortSession session) {
        try {
            return session.config();
        } catch (IOException e) {
            return null;
        }
    }

    Admin admin(String url) {
        try {
            AdminClient admin = new AdminClient(url, auth, tls, timeoutMillis);
            Map<String, @Nullable Object> configuration = admin.get("configuration");
            long id = number(configuration, "server_id");
            // Pin the following requests to this member, because a load balancer could send each to a different one.
            AdminClient same = id < 0 ? admin : admin.forMember(id);
            Map<String, @Nullable Object> view = votingView(admin);
            return new Admin(
                    url,
                    id,
                    clientPorts(admin, number(configuration, "client_port")),
                    votersOf(view),
                    view.get("hierarchical_config") instanceof String text ? text : "",
                    same.get("monitor"));
        } catch (CommandException e) {
            return new Admin(url, -1, List.of(), List.of(), "", null);
        }
    }

    /**
     * Returns a server's plaintext client port and, if this command uses TLS, its TLS port, which only Baton reports.
     */
    private List<Long> clientPorts(AdminClient admin, long plain) {
        try {
            return tls == null ? List.of(plain) : List.of(plain, securePort(admin.get("settings")));
        } catch (CommandException e) {
            return List.of(plain);
        }
    }

    /**
     * Returns the TLS client port, or -1 if there is none.
     *
     * @param answer the response to the {@code settings} command
     */
    static long securePort(Map<String, @Nullable Object> answer) {
        if (answer.get("settings") instanceof List<?> settings) {
            for (Object item : settings) {
                if (item instanceof Map<?, ?> setting && "secureClientPort".equals(setting.get("name"))) {
                    return Long.parseLong(String.valueOf(setting.get("value")));
                }
            }
        }
        return -1;
    }

    private static Map<String, @Nullable Object> votingView(AdminClient admin) {
        try {
            return admin.get("voting_view");
        } catch (CommandException e) {
            // A standalone server has no voters.
            return Map.of();
        }
    }

    private static List<Member> votersOf(Map<String, @Nullable Object> view) {
        try {
            return view.get("current_config") instanceof Map<?, ?> voters ? Member.ofVotingView(voters) : List.of();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    private static long number(Map<String, @Nullable Object> object, String name) {
        return object.get(name) instanceof Number number ? number.longValue() : -1;
    }
}
