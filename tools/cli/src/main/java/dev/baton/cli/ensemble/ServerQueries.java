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

/** Asks a server one question at a time. Each method blocks, and returns an answer also if the server gives none. */
final class ServerQueries {
    private final @Nullable SSLContext tls;
    private final @Nullable AuthInfo auth;
    private final int timeoutMillis;

    /** An answer of a server. */
    sealed interface Answer permits Srvr, Config, Admin {}

    /**
     * The answer to {@code srvr}.
     *
     * @param lines empty if the server does not serve clients
     * @param problem the reason, or null
     */
    record Srvr(
            ServerAddress from,
            Map<String, String> lines,
            @Nullable String problem) implements Answer {
        /** Returns whether a server has sent this, although it may have no quorum. */
        boolean isFromServer() {
            return !lines.isEmpty() || problem != null && problem.contains("not currently serving");
        }
    }

    /**
     * The configuration of the ensemble, which a session has read.
     *
     * @param text null if the server did not give it
     * @param problem why the server created no session, or null
     */
    record Config(
            ServerAddress from,
            @Nullable String text,
            @Nullable String problem) implements Answer {}

    /**
     * The answers of the admin HTTP.
     *
     * @param clientPorts the ports of its server for clients, without and with TLS
     * @param voters the members with a vote; empty for a standalone server
     * @param metrics null if it does not answer
     */
    record Admin(
            String url,
            long id,
            List<Long> clientPorts,
            List<Member> voters,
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
            Map<String, String> lines = new LinkedHashMap<>();
            String text = FourLetterWord.ask(server, "srvr", tls, timeoutMillis);
            text.lines().filter(line -> line.contains(": ")).forEach(line -> {
                int colon = line.indexOf(": ");
                lines.put(line.substring(0, colon), line.substring(colon + 2));
            });
            text.lines()
                    .filter(line -> line.startsWith(MemberState.NEEDED))
                    .forEach(line -> lines.put(
                            MemberState.NEEDED,
                            line.substring(MemberState.NEEDED.length()).strip()));
            String problem = FourLetterWord.isRefused(text) ? "4lw.commands.whitelist lacks srvr" : text.strip();
            if (problem.isEmpty()) {
                problem = "it closes the connection" + (tls == null ? ". A port with TLS needs --tls" : "");
            }
            return new Srvr(server, lines, lines.containsKey("Mode") ? null : problem);
        } catch (IOException e) {
            return new Srvr(server, Map.of(), String.valueOf(e.getMessage()));
        }
    }

    Config config(ServerAddress server) {
        try (ShortSession session = ShortSession.open(server, tls, timeoutMillis)) {
            if (!authenticate(session)) {
                return new Config(server, null, null);
            }
            session.sync();
            return new Config(server, configOf(session), null);
        } catch (IOException | RuntimeException e) {
            return new Config(server, null, "creates no session: " + e.getMessage());
        }
    }

    /** Returns false if the server refuses the identity of the operator. */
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

    /** Returns null if the server refuses, for example because the session needs a login. */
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
            return new Admin(
                    url,
                    number(configuration, "server_id"),
                    clientPorts(admin, number(configuration, "client_port")),
                    votersOf(admin),
                    admin.get("monitor"));
        } catch (CommandException e) {
            return new Admin(url, -1, List.of(), List.of(), null);
        }
    }

    /** Returns the port that Apache ZooKeeper reports, and with TLS also the other one, which only Baton reports. */
    private List<Long> clientPorts(AdminClient admin, long plain) {
        try {
            return tls == null ? List.of(plain) : List.of(plain, securePort(admin.get("settings")));
        } catch (CommandException e) {
            return List.of(plain);
        }
    }

    /**
     * Returns the port for TLS, or -1.
     *
     * @param answer the answer to {@code settings}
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

    private static List<Member> votersOf(AdminClient admin) {
        try {
            return admin.get("voting_view").get("current_config") instanceof Map<?, ?> voters
                    ? Member.ofVotingView(voters)
                    : List.of();
        } catch (CommandException | IllegalArgumentException e) {
            // A standalone server has no voters.
            return List.of();
        }
    }

    private static long number(Map<String, @Nullable Object> object, String name) {
        return object.get(name) instanceof Number number ? number.longValue() : -1;
    }
}
