package dev.baton.server.net.admin;

/** Thrown when the server rejects or fails a command. The message becomes the {@code error} field of the response. */
public final class AdminException extends RuntimeException {
    private static final int BAD_REQUEST = 400;
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int TOO_LARGE = 413;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int FAILED = 500;
    private static final int BAD_GATEWAY = 502;
    private static final int UNAVAILABLE = 503;
    private final int status;

    private AdminException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** A request parameter is invalid or missing. */
    public static AdminException badRequest(String message) {
        return new AdminException(BAD_REQUEST, message);
    }

    /** The credentials of the operator are not valid. */
    static AdminException unauthorized(String message) {
        return new AdminException(UNAUTHORIZED, message);
    }

    /** The operator lacks the required permission. */
    static AdminException forbidden(String message) {
        return new AdminException(FORBIDDEN, message);
    }

    /** The request names something that does not exist. */
    static AdminException notFound(String message) {
        return new AdminException(NOT_FOUND, message);
    }

    /** Another client has made a conflicting change. */
    static AdminException conflict(String message) {
        return new AdminException(CONFLICT, message);
    }

    /** The body of the request is too long. */
    public static AdminException tooLarge(String message) {
        return new AdminException(TOO_LARGE, message);
    }

    /** The command's rate limit is exceeded. */
    static AdminException tooMany(String message) {
        return new AdminException(TOO_MANY_REQUESTS, message);
    }

    /** The command failed during execution. */
    static AdminException failed(String message) {
        return new AdminException(FAILED, message);
    }

    /** The server cannot execute the command in its current state. */
    static AdminException unavailable(String message) {
        return new AdminException(UNAVAILABLE, message);
    }

    /** The connection on which the command was relayed has closed, so its outcome is unknown. */
    static AdminException disconnected(String message) {
        return new AdminException(BAD_GATEWAY, message);
    }

    /** Another member has rejected or failed a relayed command. */
    static AdminException relayed(int status, String message) {
        return new AdminException(status >= BAD_REQUEST && status <= UNAVAILABLE ? status : FAILED, message);
    }

    /** Returns whether this exception means {@link #disconnected}. */
    boolean isDisconnected() {
        return status == BAD_GATEWAY;
    }

    /** Returns the status of the HTTP response. */
    public int status() {
        return status;
    }
}
