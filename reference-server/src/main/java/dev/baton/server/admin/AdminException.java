package dev.baton.server.admin;

/** Thrown when the server rejects or fails a command. The message becomes the {@code error} field of the response. */
public final class AdminException extends RuntimeException {
    private final AdminError error;

    private AdminException(AdminError error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    /** Returns an exception for an invalid or missing request parameter. */
    public static AdminException badRequest(String message) {
        return new AdminException(AdminError.BAD_REQUEST, message);
    }

    /** Returns an exception for invalid operator credentials. */
    static AdminException unauthorized(String message) {
        return new AdminException(AdminError.UNAUTHORIZED, message);
    }

    /** Returns an exception for an operator who lacks the required permission. */
    static AdminException forbidden(String message) {
        return new AdminException(AdminError.FORBIDDEN, message);
    }

    /** Returns an exception for an operator whom an ACL refuses, and who would have to be an administrator to bypass it. */
    static AdminException aclRefuses(String reason) {
        return forbidden(
                reason + " Only the super user can bypass an ACL or, if the server has protectRoot=true, a user"
                        + " to whom the ACL of the root znode explicitly grants all permissions.");
    }

    /** Returns an exception for a request that refers to something that does not exist. */
    static AdminException notFound(String message) {
        return new AdminException(AdminError.NOT_FOUND, message);
    }

    /** Returns an exception for a request body that is too large. */
    public static AdminException tooLarge(String message) {
        return new AdminException(AdminError.TOO_LARGE, message);
    }

    /** Returns an exception for a command that has exceeded its rate limit. */
    static AdminException tooMany(String message) {
        return new AdminException(AdminError.TOO_MANY_REQUESTS, message);
    }

    /** Returns an exception for a command that failed during execution. */
    static AdminException failed(String message) {
        return new AdminException(AdminError.FAILED, message);
    }

    /** Returns an exception for a command that the server cannot execute in its current state. */
    static AdminException unavailable(String message) {
        return new AdminException(AdminError.UNAVAILABLE, message);
    }

    /** Returns an exception for a relayed command whose connection has closed, so that its outcome is unknown. */
    static AdminException disconnected(String message) {
        return new AdminException(AdminError.DISCONNECTED, message);
    }

    /** Returns an exception for a relayed command that another member rejected or failed to execute. */
    static AdminException relayed(int status, String message) {
        return new AdminException(AdminError.ofStatus(status), message);
    }

    /** Returns whether this exception was created by {@link #disconnected}. */
    boolean isDisconnected() {
        return error == AdminError.DISCONNECTED;
    }

    /** Returns the kind of failure, which determines the HTTP status code. */
    public AdminError error() {
        return error;
    }
}
