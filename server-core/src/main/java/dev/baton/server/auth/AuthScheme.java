package dev.baton.server.auth;

import dev.baton.data.AclId;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The built-in authentication schemes, which identify connections and appear in ACL entries. Three other scheme names
 * are not listed here: {@code world} and {@code auth} are only notation in ACLs, and {@code super} never appears in an
 * ACL.
 *
 * @protocol client-wire.md#10-acls
 */
enum AuthScheme {
    /** A {@code user:hash} identity, authenticated by password. */
    DIGEST("digest", true) {
        @Override
        boolean isValid(String id) {
            return id.split(":").length == 2;
        }
    },
    /** The client's IP address. An ACL may specify an address range. */
    IP("ip", false) {
        @Override
        boolean isValid(String id) {
            return IpRange.parse(id) != null;
        }
    },
    /** The subject of the client's certificate. */
    X509("x509", true) {
        @Override
        boolean isValid(String id) {
            try {
                return !new X500Principal(id).getName().isEmpty() || id.isEmpty();
            } catch (IllegalArgumentException e) {
                return false;
            }
        }
    },
    /** A Kerberos-style principal, {@code service/host@realm}, where host and realm are optional. */
    SASL("sasl", true) {
        @Override
        boolean isValid(String id) {
            int at = id.indexOf('@');
            if (at < 0) {
                return true;
            }
            int slash = id.indexOf('/');
            return id.indexOf('@', at + 1) < 0 && (slash < 0 || slash < at && id.indexOf('/', slash + 1) < 0);
        }
    },
    /**
     * ZooKeeper's {@code key} scheme: a client authenticates by sending a multiple of the number stored in the znode
     * {@code /key}. The resulting identity has an empty ID.
     */
    KEY("key", true) {
        @Override
        boolean isValid(String id) {
            return true;
        }
    },
    /**
     * The scheme with which a client names the ensemble that it expects to reach. It grants nothing and may not appear
     * in an ACL.
     */
    ENSEMBLE("ensemble", false) {
        @Override
        boolean isValid(String id) {
            return false;
        }
    };

    private static final AuthScheme[] ALL = values();

    private final String schemeName;
    private final boolean authenticated;

    AuthScheme(String schemeName, boolean authenticated) {
        this.schemeName = schemeName;
        this.authenticated = authenticated;
    }

    /** Returns the scheme with this name, or null. */
    static @Nullable AuthScheme of(String name) {
        for (AuthScheme scheme : ALL) {
            if (scheme.schemeName.equals(name)) {
                return scheme;
            }
        }
        return null;
    }

    String schemeName() {
        return schemeName;
    }

    boolean isNameOf(String scheme) {
        return schemeName.equals(scheme);
    }

    /** Returns whether identities of this scheme are authenticated users, which {@code auth} in an ACL expands to. */
    boolean isAuthenticated() {
        return authenticated;
    }

    /** Returns whether this ID is valid in an ACL. */
    abstract boolean isValid(String id);

    AclId id(String value) {
        return new AclId(schemeName, value);
    }
}
