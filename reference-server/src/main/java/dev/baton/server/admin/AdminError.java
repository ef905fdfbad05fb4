package dev.baton.server.admin;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The reasons for which an admin request fails. Programs find one in the {@code error_code} field of the response. */
public enum AdminError {
    BAD_REQUEST(400),
    /** The credentials are missing or invalid. */
    UNAUTHORIZED(401),
    /** The operator lacks a permission. */
    FORBIDDEN(403),
    /** The server answers only probes at the address that received the request. */
    PROBES_ONLY(403),
    /** The request names an unknown host, or comes from a page on another site. */
    CROSS_SITE(403),
    NOT_FOUND(404),
    UNKNOWN_COMMAND(404),
    WRONG_METHOD(405),
    TOO_LARGE(413),
    TOO_MANY_REQUESTS(429),
    FAILED(500),
    /** The connection closed while a command was relayed, so its outcome is unknown. */
    DISCONNECTED(502),
    UNAVAILABLE(503);

    /** The name of the JSON field that holds the {@link #label}. */
    public static final String FIELD = "error_code";

    private final int status;

    AdminError(int status) {
        this.status = status;
    }

    /** Returns the most general error with an HTTP status code, or {@link #FAILED} if there is none. */
    public static AdminError ofStatus(int status) {
        return Arrays.stream(values())
                .filter(error -> error.status == status)
                .findFirst()
                .orElse(FAILED);
    }

    /** Returns the error with a {@link #label}, unless only a later version knows it. */
    public static Optional<AdminError> ofLabel(String label) {
        return Arrays.stream(values())
                .filter(error -> error.label().equals(label))
                .findFirst();
    }

    /** Returns the HTTP status code. */
    public int status() {
        return status;
    }

    /** Returns the name used in API responses, for example {@code unknown-command}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
