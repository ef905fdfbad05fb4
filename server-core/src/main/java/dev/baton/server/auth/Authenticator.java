package dev.baton.server.auth;

import dev.baton.data.AclId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants identities to connections, based on transport authentication and on auth packets.
 *
 * @protocol client-wire.md#10-acls
 */
public final class Authenticator {
    /** The maximum total length of a connection's identities, which are sent to the leader with each of its writes. */
    static final int IDENTITY_CHARS_MAX = 16 << 10;

    private final AuthPolicy policy;
    private final int identitiesMax;
    private final Supplier<byte @Nullable []> key;
    private final MessageDigest digest;

    /**
     * @param identitiesMax the maximum number of identities per connection, beyond which authentication fails
     * @param key supplies the data of the znode {@code /key}, or null if there is none
     */
    public Authenticator(AuthPolicy policy, int identitiesMax, Supplier<byte @Nullable []> key) {
        this.policy = policy;
        this.identitiesMax = identitiesMax;
        this.key = key;
        try {
            digest = MessageDigest.getInstance(policy.digestAlgorithm());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("unknown digest algorithm " + policy.digestAlgorithm(), e);
        }
    }

    /** Returns the identities of a new connection: its address and those authenticated by the transport. */
    public Identities initial(IpAddress address, List<AclId> transportIds) {
        Identities who = Identities.ofAddress(address);
        for (AclId id : transportIds) {
            who = who.with(id);
            if (AuthScheme.X509.isNameOf(id.scheme()) && id.id().equals(policy.superX509())) {
                who = who.withSuper();
            }
        }
        return who;
    }

    /**
     * Returns the identities of a connection after an auth packet. The digest scheme never rejects a password: a wrong
     * one just yields an identity that matches no ACL.
     *
     * @return null if authentication fails, in which case the connection is closed
     */
    public @Nullable Identities authenticate(Identities who, String scheme, byte @Nullable [] proof) {
        AuthScheme known = policy.scheme(scheme);
        if (known == null) {
            return null;
        }
        Identities more = switch (known) {
            case DIGEST -> withDigest(who, proof == null ? new byte[0] : proof);
            case IP -> who;
            case X509 -> who.has(known.schemeName()) ? who : null;
            case SASL -> null;
            case KEY -> isMultipleOfKey(proof) ? who.with(known.id("")) : null;
            case ENSEMBLE -> isForeignEnsemble(scheme, proof) ? null : who;
        };
        return bounded(more);
    }

    private @Nullable Identities bounded(@Nullable Identities more) {
        if (more == null || more.ids().size() > identitiesMax) {
            return null;
        }
        return more.ids().stream().mapToLong(id -> id.id().length()).sum() > IDENTITY_CHARS_MAX ? null : more;
    }

    /**
     * Returns whether an auth packet shows that its client expects another ensemble. Apache ZooKeeper then closes the
     * connection without a reply, so that the client tries the next server in its list.
     */
    public boolean isForeignEnsemble(String scheme, byte @Nullable [] proof) {
        return namesEnsemble(scheme, proof)
                && proof != null
                && !policy.schemes().ensembleNames().contains(new String(proof, StandardCharsets.UTF_8));
    }

    /** Returns whether an auth packet names an ensemble and this server is configured to check that name. */
    public boolean namesEnsemble(String scheme, byte @Nullable [] proof) {
        return isEnsembleScheme(scheme)
                && !policy.schemes().ensembleNames().isEmpty()
                && proof != null
                && proof.length > 0;
    }

    /** Returns whether this is the {@code ensemble} scheme, with which a client names the ensemble that it expects. */
    public boolean isEnsembleScheme(String scheme) {
        return policy.scheme(scheme) == AuthScheme.ENSEMBLE;
    }

    /** Returns whether a client with these identities may send requests. */
    public boolean isSufficient(Identities who) {
        if (policy.requiredSchemes().isEmpty()) {
            return true;
        }
        for (AclId id : who.ids()) {
            if (policy.requiredSchemes().contains(id.scheme())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the identities of a connection after a provider has checked an auth packet.
     *
     * @return null if the provider rejected it or there are too many identities, in which case the connection is closed
     */
    public @Nullable Identities withProvider(Identities who, ProviderAnswer answer) {
        Identities more = who;
        for (AclId id : answer.ids()) {
            more = more.with(id);
        }
        return answer.ids().isEmpty() ? null : bounded(more);
    }

    /**
     * Returns the identities of a connection after successful SASL authentication.
     *
     * @return null if there are too many identities, which counts as an authentication failure
     */
    public @Nullable Identities withSasl(Identities who, String user) {
        Identities more = who.with(AuthScheme.SASL.id(user));
        return bounded(policy.sasl().superUsers().contains(user) ? more.withSuper() : more);
    }

    /**
     * Checks credentials for the {@code key} scheme. Any number passes if {@code /key} is missing, has no data, or
     * contains 0.
     */
    private boolean isMultipleOfKey(byte @Nullable [] proof) {
        byte[] expected = key.get();
        if (expected == null) {
            return true;
        }
        try {
            int divisor = Integer.parseInt(new String(expected, StandardCharsets.UTF_8));
            int number = Integer.parseInt(proof == null ? "" : new String(proof, StandardCharsets.UTF_8));
            return divisor == 0 || number % divisor == 0;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /** Returns the {@code digest} identity ({@code user:hash}) for the credentials {@code user:password}. */
    public static String digestIdOf(String userAndPassword, MessageDigest algorithm) {
        int colon = userAndPassword.indexOf(':');
        String user = colon < 0 ? userAndPassword : userAndPassword.substring(0, colon);
        byte[] hash = algorithm.digest(userAndPassword.getBytes(StandardCharsets.UTF_8));
        return user + ":" + Base64.getEncoder().encodeToString(hash);
    }

    private Identities withDigest(Identities who, byte[] proof) {
        String id = digestIdOf(new String(proof, StandardCharsets.UTF_8), digest);
        Identities granted = isSuper(id) ? who.withSuper() : who;
        return granted.with(AuthScheme.DIGEST.id(id));
    }

    private boolean isSuper(String id) {
        String wanted = policy.superDigest();
        return wanted != null
                && MessageDigest.isEqual(wanted.getBytes(StandardCharsets.UTF_8), id.getBytes(StandardCharsets.UTF_8));
    }
}
