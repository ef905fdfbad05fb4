package dev.baton.server.net.admin;

/** Thrown when the server rejects or fails a command. The message becomes the {@code error} field of the response. */
public final class AdminException extends RuntimeException {
    private static final int BAD_REQUEST = 400;
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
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

    /** Returns an exception for an invalid or missing request parameter. */
    public static AdminException badRequest(String message) {
        return new AdminException(BAD_REQUEST, message);
    }

    /** Returns an exception for invalid operator credentials. */
    static AdminException unauthorized(String message) {
        return new AdminException(UNAUTHORIZED, message);
    }

    /** Returns an exception for an operator who lacks the required permission. */
    static AdminException forbidden(String message) {
        return new AdminException(FORBIDDEN, message);
    }

    /** Returns an exception for an operator whom an ACL refuses, and who would have to be an administrator to bypass it. */
    static AdminException aclRefuses(String reason) {
        return forbidden(reason + " Only the super user, or a user to whom the ACL of the root znode explicitly grants"
                + " all permissions, can bypass an ACL.");
    }

    /** Returns an exception for a request that refers to something that does not exist. */
    static AdminException notFound(String message) {
        return new AdminException(NOT_FOUND, message);
    }

    /** Returns an exception for a request body that is too large. */
    public static AdminException tooLarge(String message) {
        return new AdminException(TOO_LARGE, message);
    }

    /** Returns an exception for a command that has exceeded its rate limit. */
    static AdminException tooMany(String message) {
        return new AdminException(TOO_MANY_REQUESTS, message);
    }

    /** Returns an exception for a command that failed during execution. */
    static AdminException failed(String message) {
        return new AdminException(FAILED, message);
    }

    /** Returns an exception for a command that the server cannot execute in its current state. */
    static AdminException unavailable(String message) {
        return new AdminException(UNAVAILABLE, message);
    }

    /** Returns an exception for a relayed command whose connection has closed, so that its outcome is unknown. */
    static AdminException disconnected(String message) {
        return new AdminException(BAD_GATEWAY, message);
    }

    /** Returns an exception for a relayed command that another member rejected or failed to execute. */
    static AdminException relayed(int status, String message) {
        return new AdminException(status >= BAD_REQUEST && status <= UNAVAILABLE ? status : FAILED, message);
    }

    /** Returns whether this exception was created by {@link #disconnected}. */
    boolean isDisconnected() {
        return status == BAD_GATEWAY;
    }

    /** Returns the HTTP status code for the response. */
    public int status() {
        return status;
    }
}
