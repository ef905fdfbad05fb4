package dev.baton.server.auth;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operator's settings for access control.
 *
 * @param skipAcl whether ACLs are stored but not enforced
 * @param superDigest the super user's digest identity as {@code user:base64}, or null for none
 * @param digestAlgorithm the {@link java.security.MessageDigest} algorithm for digest identities
 * @param superX509 the subject of the super user's client certificate, or null for none
 * @param sasl the settings for SASL-authenticated users
 * @param requiredSchemes a client must authenticate with one of these schemes before it sends its first request; empty
 *     if authentication is optional
 * @param schemes the enabled schemes. No other scheme can appear in an ACL or in a client's identities
 */
public record AuthPolicy(
        boolean skipAcl,
        @Nullable String superDigest,
        String digestAlgorithm,
        @Nullable String superX509,
        SaslPolicy sasl,
        Set<String> requiredSchemes,
        Schemes schemes) {
    public static final AuthPolicy DEFAULTS =
            new AuthPolicy(false, null, "SHA1", null, SaslPolicy.DEFAULTS, Set.of(), Schemes.DEFAULTS);

    /**
     * The settings for SASL-authenticated users.
     *
     * @param superUsers the users that have all permissions
     * @param anyUser the ID that matches every SASL user in an ACL, or null for none
     * @param failureAllowed whether a client that fails to authenticate stays connected, unless SASL is required
     */
    public record SaslPolicy(
            Set<String> superUsers, @Nullable String anyUser, boolean failureAllowed) {
        public static final SaslPolicy DEFAULTS = new SaslPolicy(Set.of(), null, false);
    }

    /**
     * The enabled authentication schemes.
     *
     * @param names the scheme names; credentials for any that are not in {@link AuthScheme} are checked by an
     *     authentication provider
     * @param ensembleNames the names accepted for this ensemble in the {@code ensemble} scheme; empty to accept any
     *     name
     */
    public record Schemes(Set<String> names, Set<String> ensembleNames) {
        public static final Schemes DEFAULTS = of("digest", "ip");

        public static Schemes of(String... names) {
            return new Schemes(Set.of(names), Set.of());
        }
    }

    public AuthPolicy withSkipAcl(boolean skip) {
        return new AuthPolicy(skip, superDigest, digestAlgorithm, superX509, sasl, requiredSchemes, schemes);
    }

    /** Returns whether clients must authenticate with SASL. */
    public boolean isSaslRequired() {
        return requiredSchemes.contains(AuthScheme.SASL.schemeName());
    }

    /** Returns the enabled built-in scheme with this name, or null. Provider schemes are not included. */
    @Nullable
    AuthScheme scheme(String name) {
        return schemes.names().contains(name) ? AuthScheme.of(name) : null;
    }

    /**
     * Returns whether this scheme belongs to an authentication provider, in which case credentials are checked outside
     * the server state machine.
     */
    boolean isOfProvider(String name) {
        return schemes.names().contains(name) && AuthScheme.of(name) == null;
    }
}
