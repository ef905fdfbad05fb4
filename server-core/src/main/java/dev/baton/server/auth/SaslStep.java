package dev.baton.server.auth;

import org.jspecify.annotations.Nullable;

/**
 * The result of evaluating a client's token with the server's SASL mechanism.
 *
 * @param token the next token for the client, or null for none
 * @param user the authenticated user, or the claimed user if {@code failed}; null if there is none yet
 * @param failed whether authentication failed
 */
public record SaslStep(byte @Nullable [] token, @Nullable String user, boolean failed) implements CheckedProof {
    /** Authentication failed, and the user name is unknown. */
    public static final SaslStep FAILED = failed(null);

    /** Returns a step that fails the SASL exchange for the claimed user. */
    public static SaslStep failed(@Nullable String claimedUser) {
        return new SaslStep(null, claimedUser, true);
    }

    /** Returns a step that continues the SASL exchange by sending this token to the client. */
    public static SaslStep challenge(byte @Nullable [] token) {
        return new SaslStep(token, null, false);
    }

    /** Returns a step that completes the SASL exchange with the client authenticated as this user. */
    public static SaslStep proved(byte @Nullable [] token, String user) {
        return new SaslStep(token, user, false);
    }
}
