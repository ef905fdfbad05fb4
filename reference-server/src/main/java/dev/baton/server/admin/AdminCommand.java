package dev.baton.server.admin;

import dev.baton.data.Perms;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An admin command. One function computes its result, and two others format that result as JSON and as text.
 *
 * @param names the primary name, which appears in responses, followed by the aliases
 * @param access who may use the command
 * @param run starts the command on the event loop and returns the result; throws {@link AdminException} if it rejects
 *     the request
 * @param answer builds the HTTP response
 * @param text builds the four-letter-word response, or is null if the command has no four-letter word
 * @param needsFiles whether the text contains file statistics, which the server must read first
 */
public record AdminCommand<R>(
        List<String> names,
        Access access,
        Function<AdminContext, CompletableFuture<R>> run,
        Function<R, CommandAnswer> answer,
        @Nullable Function<R, String> text,
        boolean needsFiles) {
    private static final int WORD_LENGTH = 4;

    /** Who may use a command over HTTP. {@link Operator} describes the permissions on the root znode. */
    public enum Access {
        /** Anyone who can connect may use the command, which shows only the members, their health or metrics. */
        OPEN(0),
        /** Like {@link #OPEN}, but if clients must authenticate, so must remote operators. */
        DETAILS(0),
        /**
         * Allowed for anyone on the server's host, and for remote users with the ADMIN permission on the root znode.
         * The response contains session IDs, from which session passwords can be computed if the server derives them as
         * Apache ZooKeeper does.
         */
        SESSIONS(Perms.ADMIN),
        /** Anyone who can connect may use the command, but the znodes' ACLs determine what the response contains. */
        ZNODES(0),
        /** Requires the ADMIN permission on the root znode, because the command changes state. */
        CHANGE(Perms.ADMIN),
        /** Requires all permissions on the root znode, because the response contains all data. */
        EXPORT(Perms.ALL),
        /** Requires all permissions on the root znode, because the request body replaces all data. */
        IMPORT(Perms.ALL);

        private final int perms;

        Access(int perms) {
            this.perms = perms;
        }

        /** Returns the permissions that an operator needs on the root znode. */
        public int perms() {
            return perms;
        }

        /** Returns whether {@link Operator#requireLogin} applies. */
        boolean needsLogin(Operator operator) {
            return this != OPEN && !(this == DETAILS && operator.local());
        }

        /** Returns whether the command changes state or exports all data. */
        public boolean isCritical() {
            return this == CHANGE || this == EXPORT || this == IMPORT;
        }
    }

    /** Returns a command that has only a JSON response. */
    static <R> AdminCommand<R> of(
            String names, Access access, Function<AdminContext, R> run, Function<R, JsonObject> json) {
        return ofFuture(
                names,
                access,
                context -> CompletableFuture.completedFuture(run.apply(context)),
                json.andThen(CommandAnswer::of));
    }

    /** Returns a command whose result is its answer. */
    static AdminCommand<Record> of(String names, Access access, Function<AdminContext, Record> run) {
        return of(names, access, run, JsonObject::of);
    }

    /** Returns a command that completes asynchronously. */
    static <R> AdminCommand<R> ofFuture(
            String names,
            Access access,
            Function<AdminContext, CompletableFuture<R>> run,
            Function<R, CommandAnswer> answer) {
        return new AdminCommand<>(List.of(names.split(" ")), access, run, answer, null, false);
    }

    /** Returns a copy with a four-letter-word response. */
    AdminCommand<R> withText(Function<R, String> writer) {
        return new AdminCommand<>(names, access, run, answer, writer, false);
    }

    /** Returns a copy with a four-letter-word response that needs file statistics. */
    AdminCommand<R> withFilesInText(Function<R, String> writer) {
        return new AdminCommand<>(names, access, run, answer, writer, true);
    }

    /** Returns the command's primary name, which appears in JSON responses. */
    public String name() {
        return names.get(0);
    }

    /** Returns the command's four-letter word, or null if it has none. */
    @Nullable
    String word() {
        return text == null
                ? null
                : names.stream()
                        .filter(name -> name.length() == WORD_LENGTH)
                        .findFirst()
                        .orElse(null);
    }
}
