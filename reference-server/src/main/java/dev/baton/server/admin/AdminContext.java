package dev.baton.server.admin;

import dev.baton.server.admin.contract.MemberReport;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.Wait;
import org.jspecify.annotations.Nullable;

/**
 * The data sources available to a command, for use on the event loop.
 *
 * @param view the view of the state machine
 * @param info information about the server outside the state machine
 * @param files the latest file statistics
 * @param request the operator's request
 */
record AdminContext(ServerView view, ServerInfo info, FileFacts files, AdminRequest request) {
    /** The maximum number of entries in a listing. The event loop needs about 1 ms per 1,000 entries. */
    static final int ENTRIES_MAX = 20_000;

    private static final int LIST_BYTES_MAX = 8 << 20;

    boolean isServing() {
        return view.ensemble().mode() != ServerMode.NOT_SERVING;
    }

    /** @throws AdminException if the server is not serving clients */
    void requireServing() {
        if (!isServing()) {
            // Add lines that explain the cause. Otherwise an operator cannot tell a routine start or a hung disk from a
            // lost quorum.
            String catchingUp = view.isCatchingUp()
                    ? "Catching up: with member " + view.ensemble().leader() + "\n"
                    : "";
            String reasons = catchingUp + waiting() + dataProblem() + HealthCommands.lines(view);
            throw AdminException.unavailable((MemberReport.NOT_SERVING + "\n" + reasons).strip());
        }
    }

    /** Returns a line that explains why this member is deliberately waiting, or an empty string. */
    String waiting() {
        Wait wait = view.ensemble().waiting();
        return wait == null ? "" : "Waiting: " + wait.text() + "\n";
    }

    /** Returns a line that says how the data of this member differs from that of others, or an empty string. */
    String dataProblem() {
        String problem = view.dataProblem();
        return problem == null ? "" : "Data problem: " + problem + "\n";
    }

    /** Returns the port on which this server accepts clients with or without TLS, or -1 if it has none. */
    int clientPort(boolean secure) {
        return info.configuration(files).get(secure ? "secureClientPort" : "clientPort") instanceof Integer port
                ? port
                : -1;
    }

    /** Returns this server's role, under the name that monitoring tools expect. */
    String mode() {
        return view.ensemble().mode().label();
    }

    /**
     * Rejects a list that would block the event loop for too long.
     *
     * @throws AdminException if there are too many entries
     */
    void requireFew(int count, String what) {
        if (count > ENTRIES_MAX) {
            throw AdminException.unavailable("The server has " + count + " " + what + " and lists at most "
                    + ENTRIES_MAX + ", because a longer list would block it for too long.");
        }
    }

    /**
     * Rejects a listing that would take too much memory. Clients choose the paths, so even a few entries can be huge.
     *
     * @throws AdminException if the entries are too long
     */
    static void requireSmall(long bytes, String what) {
        if (bytes > LIST_BYTES_MAX) {
            throw AdminException.unavailable("The " + what + " take " + (bytes >> 20) + " MiB, and the server lists at"
                    + " most " + (LIST_BYTES_MAX >> 20) + " MiB, because a longer list could exhaust its memory.");
        }
    }

    /**
     * Prevents a change from being made after the sender's request has timed out.
     *
     * @throws AdminException if the sender is no longer waiting for the response
     */
    void requireWaiting() {
        if (!request.waiting().getAsBoolean()) {
            throw AdminException.unavailable("The client has closed its connection. Nothing was changed.");
        }
    }

    /** Returns a request parameter, or null if it is absent. */
    @Nullable
    String parameter(String name) {
        return request.parameters().get(name);
    }

    /**
     * Returns a parameter that holds a server ID, or null if the request does not have it.
     *
     * @throws AdminException if the value is not a server ID
     */
    @Nullable
    Long memberParameter(String name) {
        String text = parameter(name);
        if (text == null) {
            return null;
        }
        try {
            long member = Long.parseLong(text);
            if (member >= 0) {
                return member;
            }
        } catch (NumberFormatException e) {
            // Fall through to the error below, which quotes the invalid value.
        }
        throw AdminException.badRequest("Parameter " + name + ": '" + text + "' is not a member ID.");
    }

    /**
     * Returns the data tree restricted to what the operator may read.
     *
     * @throws AdminException if the credentials are not valid
     */
    OperatorTree tree() {
        return request.operator().tree(view);
    }

    /** Returns whether the operator has each of the permissions on the root znode, as {@link Operator} describes. */
    boolean hasRootPermissions(int perms) {
        return request.operator().hasRootPermissions(perms, view);
    }
}
