package dev.baton.client.error;

import dev.baton.data.ErrorCode;

/**
 * The likely cause of an error and a remedy. The page {@code docs/errors.md} lists them all.
 *
 * @param id the number of the error, {@code BTN-} and four digits, which never changes; for an error code of the
 *     server, 2000 plus the code
 * @param likelyCause the likely cause, in one sentence
 * @param remedy the remedy, in one sentence
 */
public record ErrorAdvice(String id, String likelyCause, String remedy) {
    private static final int SERVER_IDS = 2_000;

    static ErrorAdvice of(BatonException error) {
        return error instanceof ServerErrorException refused ? ofCode(refused.code()) : ofKind(error.getClass());
    }

    /** Returns the advice for an error that is not a reply of the server. */
    static ErrorAdvice ofKind(Class<? extends BatonException> kind) {
        if (kind == OutcomeUnknownException.class) {
            return row(
                    1001,
                    "the connection broke after the request was sent",
                    "read the data to find out; with a version or protection, the request can be repeated");
        } else if (kind == SessionExpiredException.class) {
            return row(
                    1002,
                    "the client reached no server for the session timeout, or this process was paused for as long",
                    "wait for CONNECTED and create ephemeral znodes and watches again; see client.diagnostics()");
        } else if (kind == AuthFailedException.class) {
            return row(
                    1003,
                    "the credentials are wrong, or the server does not support their scheme",
                    "create a new client with correct credentials");
        } else if (kind == ClientClosedException.class) {
            return row(
                    1004,
                    "the application closed the client before the reply arrived",
                    "close the client after all code that uses it has ended");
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
                    "the client has no connection, the server is too slow, or a wait for other clients has timed out",
                    "see client.diagnostics(); if the request was sent, its outcome is unknown");
        } else if (kind == ProtocolViolationException.class) {
            return row(
                    1009,
                    "the port does not belong to a server of this protocol, or a proxy changes the data",
                    "check host, port and TLS on both sides");
        }
        return row(3000, "see the message", "see the message");
    }

    /** Returns the advice for an error code of the server. */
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
                        "another client has created the znode",
                        "read it, or replace its data with CreateOptions.DEFAULT.withOverwrite()");
            case BAD_VERSION ->
                row(number, "another client has changed the znode since it was read", "read it again and decide anew");
            case NOT_EMPTY ->
                row(number, "the znode has children", "delete them first, or use DeleteOptions.DEFAULT.withChildren()");
            case NO_AUTH ->
                row(
                        number,
                        "the ACL of the znode does not permit this to the client",
                        "add credentials with client.addAuth, or change the ACL");
            case INVALID_ACL ->
                row(
                        number,
                        "the ACL has an unknown scheme, or the scheme auth without credentials",
                        "check the scheme and the id, or call client.addAuth first");
            case NO_CHILDREN_FOR_EPHEMERALS ->
                row(
                        number,
                        "the parent is an ephemeral znode",
                        "create the parent as a persistent znode or a container");
            case UNIMPLEMENTED ->
                row(
                        number,
                        "the server is too old, or znodes with a TTL are disabled (extendedTypesEnabled)",
                        "enable them on all servers");
            case NO_WATCHER ->
                row(number, "the watch has ended or was removed", "nothing, if the watch was to be removed");
            case NOT_READ_ONLY ->
                row(number, "the server has lost its quorum", "wait for CONNECTED and repeat the request");
            case SESSION_CLOSED_REQUIRE_SASL_AUTH ->
                row(
                        number,
                        "the server requires authentication before the first request",
                        "give the client credentials with ClientOptions.withSasl or withAuth");
            case QUOTA_EXCEEDED -> row(number, "a quota of the subtree is reached", "delete data, or raise the quota");
            case THROTTLED_OP -> row(number, "the server is overloaded", "repeat the request later, with pauses");
            case BAD_ARGUMENTS -> row(number, "the server does not accept a path or a value", "correct the request");
            default -> row(number, "see the error code", "see the log of the server at this time, for this session");
        };
    }

    private static ErrorAdvice row(int number, String likelyCause, String remedy) {
        return new ErrorAdvice("BTN-" + number, likelyCause, remedy);
    }
}
