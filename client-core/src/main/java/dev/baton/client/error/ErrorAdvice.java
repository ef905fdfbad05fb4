package dev.baton.client.error;

import dev.baton.data.ErrorCode;

/**
 * The likely cause of an error and how to fix it. {@code docs/errors.md} lists all errors.
 *
 * @param id the stable error id, {@code BTN-} followed by four digits; for a server error, the number is 2000 plus the
 *     absolute value of the error code
 * @param likelyCause the likely cause, in one sentence
 * @param remedy the remedy, in one sentence
 */
public record ErrorAdvice(String id, String likelyCause, String remedy) {
    private static final int SERVER_IDS = 2_000;

    static ErrorAdvice of(BatonException error) {
        return error instanceof ServerErrorException refused ? ofCode(refused.code()) : ofKind(error.getClass());
    }

    /** Returns the advice for an error that the client raises itself. */
    static ErrorAdvice ofKind(Class<? extends BatonException> kind) {
        if (kind == OutcomeUnknownException.class) {
            return row(
                    1001,
                    "the connection was lost after the request was sent",
                    "read the data to find out; an expected version or a protected create makes a retry safe");
        } else if (kind == SessionExpiredException.class) {
            return row(
                    1002,
                    "the client could not reach a server within the session timeout, or this process was paused for"
                            + " that long",
                    "wait for CONNECTED, then recreate ephemeral znodes and watches; see client.diagnostics()");
        } else if (kind == AuthFailedException.class) {
            return row(
                    1003,
                    "the credentials are wrong, or the server does not support their scheme",
                    "create a new client with correct credentials");
        } else if (kind == ClientClosedException.class) {
            return row(
                    1004,
                    "the application closed the client before the reply arrived",
                    "close the client only after all code that uses it has finished");
        } else if (kind == OverloadedException.class) {
            return row(
                    1005,
                    "the application sends requests faster than the ensemble replies",
                    "wait for replies, raise maxInFlight, or use OverloadPolicy.AWAIT");
        } else if (kind == RequestTooLargeException.class) {
            return row(
                    1006,
                    "the data or the transaction is larger than maxFrameBytes",
                    "split or compress the data, or raise the limit on all servers and clients");
        } else if (kind == ResponseTooLargeException.class) {
            return row(
                    1007,
                    "the znode has too many children or too much data for maxFrameBytes",
                    "distribute the children over several parents, or raise maxFrameBytes of this client");
        } else if (kind == DeadlineExceededException.class) {
            return row(
                    1008,
                    "the client is disconnected, the server is too slow, or a wait for other clients timed out",
                    "see client.diagnostics(); if the request was sent, its outcome is unknown");
        } else if (kind == ProtocolViolationException.class) {
            return row(
                    1009,
                    "the port is not a ZooKeeper client port, or a proxy is modifying the data",
                    "check host, port and TLS on both sides");
        } else if (kind == RequestInterruptedException.class) {
            return row(
                    1010,
                    "the thread was interrupted, for example because its lock was lost or the application is shutting down",
                    "let the thread stop; applied() tells whether the change may have been applied");
        }
        return row(3000, "see the message", "see the message");
    }

    /** Returns the advice for a server error code. */
    static ErrorAdvice ofCode(ErrorCode code) {
        int number = SERVER_IDS + Math.abs(code.code());
        return switch (code) {
            case NO_NODE ->
                row(
                        number,
                        "the znode, or the parent of a new znode, does not exist",
                        "create it; for missing parents use CreateOptions.DEFAULT.withParents()");
            case NODE_EXISTS ->
                row(
                        number,
                        "another client has already created the znode",
                        "read it, or replace its data with CreateOptions.DEFAULT.withOverwrite()");
            case BAD_VERSION ->
                row(number, "another client has changed the znode since it was read", "read it again before you retry");
            case NOT_EMPTY ->
                row(number, "the znode has children", "delete them first, or use DeleteOptions.DEFAULT.withChildren()");
            case NO_AUTH ->
                row(
                        number,
                        "the znode's ACL does not give this client the required permission",
                        "add credentials with client.addAuth, or change the ACL");
            case INVALID_ACL ->
                row(
                        number,
                        "the ACL has an unknown scheme, or uses the auth scheme although the client has not"
                                + " authenticated",
                        "check the scheme and the id, or call client.addAuth first");
            case NO_CHILDREN_FOR_EPHEMERALS ->
                row(
                        number,
                        "the parent is an ephemeral znode",
                        "create the parent as a persistent znode or a container");
            case UNIMPLEMENTED ->
                row(
                        number,
                        "the server is too old, or TTL znodes are disabled (extendedTypesEnabled)",
                        "upgrade the servers, or enable TTL znodes on all of them");
            case NO_WATCHER ->
                row(number, "the watch has already fired or was removed", "nothing, if you wanted to remove the watch");
            case NOT_READ_ONLY -> row(number, "the server has lost its quorum", "wait for CONNECTED, then retry");
            case SESSION_CLOSED_REQUIRE_SASL_AUTH ->
                row(
                        number,
                        "the server requires authentication before the first request",
                        "configure credentials with ClientOptions.withSasl or withAuth");
            case QUOTA_EXCEEDED ->
                row(
                        number,
                        "the subtree's quota or a server memory limit has been reached",
                        "delete data, or raise the quota or the server's heap");
            case THROTTLED_OP -> row(number, "the server is overloaded", "retry later, with backoff");
            case BAD_ARGUMENTS ->
                row(number, "the server rejected a path or a value as invalid", "correct the request");
            default -> row(number, "see the error code", "look for this session in the server log");
        };
    }

    private static ErrorAdvice row(int number, String likelyCause, String remedy) {
        return new ErrorAdvice("BTN-" + number, likelyCause, remedy);
    }
}
