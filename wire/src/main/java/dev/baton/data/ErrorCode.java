package dev.baton.data;

import java.util.HashMap;
import java.util.Map;

/** The result code in a reply header. Servers never send the codes marked "client-side". */
public enum ErrorCode {
    OK(0),
    /** Baton's server has no memory left for the data of a write. Apache ZooKeeper does not send this code. */
    SYSTEM_ERROR(-1),
    /** In a failed transaction, marks an operation that was not executed because an earlier one failed. */
    RUNTIME_INCONSISTENCY(-2),
    DATA_INCONSISTENCY(-3),
    /** Client-side: the connection was lost. */
    CONNECTION_LOSS(-4),
    /** The server could not decode the request. */
    MARSHALLING_ERROR(-5),
    UNIMPLEMENTED(-6),
    /** Client-side: the reply did not arrive in time. */
    OPERATION_TIMEOUT(-7),
    BAD_ARGUMENTS(-8),
    UNKNOWN_SESSION(-12),
    NEW_CONFIG_NO_QUORUM(-13),
    RECONFIG_IN_PROGRESS(-14),
    /** The boundary between system errors and API errors. Servers never send it. */
    API_ERROR(-100),
    NO_NODE(-101),
    NO_AUTH(-102),
    BAD_VERSION(-103),
    NO_CHILDREN_FOR_EPHEMERALS(-108),
    NODE_EXISTS(-110),
    NOT_EMPTY(-111),
    SESSION_EXPIRED(-112),
    INVALID_CALLBACK(-113),
    INVALID_ACL(-114),
    AUTH_FAILED(-115),
    SESSION_MOVED(-118),
    NOT_READ_ONLY(-119),
    EPHEMERAL_ON_LOCAL_SESSION(-120),
    NO_WATCHER(-121),
    /** Client-side: the request timed out. */
    REQUEST_TIMEOUT(-122),
    RECONFIG_DISABLED(-123),
    SESSION_CLOSED_REQUIRE_SASL_AUTH(-124),
    QUOTA_EXCEEDED(-125),
    THROTTLED_OP(-127);

    private static final Map<Integer, ErrorCode> BY_CODE = new HashMap<>();

    static {
        for (ErrorCode code : values()) {
            BY_CODE.put(code.code, code);
        }
    }

    private final int code;

    ErrorCode(int code) {
        this.code = code;
    }

    /** Returns the numeric code used on the wire. */
    public int code() {
        return code;
    }

    /** Returns the constant for a wire code, or {@link #API_ERROR} if the code is unknown. */
    public static ErrorCode of(int code) {
        return BY_CODE.getOrDefault(code, API_ERROR);
    }
}
