package dev.baton.server.auth;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates access control lists (ACLs).
 *
 * @protocol client-wire.md#10-acls
 */
public final class AccessControl {
    /** The maximum number of entries in an ACL after {@code auth} is expanded. A longer ACL is invalid. */
    private static final int ACL_ENTRIES_MAX = 16_384;

    private static final int IP_RANGES_CACHED_MAX = 4_096;
    private static final String WORLD = "world";
    private static final String ANYONE = "anyone";
    private static final String AUTH = "auth";
    private static final String SASL_SUPER_USER = "super";
    private static final String MASKED_SECRET = ":x";

    private static final int SHORT_LIST_MAX = 8;

    /** The maximum length of an ID in an ACL. No connection can have a longer identity, so it could never match. */
    private static final int ID_CHARS_MAX = Authenticator.IDENTITY_CHARS_MAX;

    private record Question(int perms, Identities who) {}

    private final AuthPolicy policy;
    private final Map<String, IpRange> ipRanges = new LinkedHashMap<>();

    /**
     * Cached results, keyed by ACL identity. The tree interns ACLs, and comparing their entries would cost as much as
     * the cache saves.
     */
    private IdentityHashMap<List<Acl>, Map<Question, Boolean>> answers = new IdentityHashMap<>();

    private long comparedCount;

    public AccessControl(AuthPolicy policy) {
        this.policy = policy;
    }

    /** Returns whether an ACL grants at least one of the permissions. A null or empty ACL grants everything. */
    public boolean allows(@Nullable List<Acl> acl, int perms, Identities who) {
        if (policy.skipAcl() || acl == null || acl.isEmpty() || who.isSuper()) {
            return true;
        }
        if (acl.size() <= SHORT_LIST_MAX) {
            return grants(acl, perms, who);
        }
        // Cache the result: one request can name a znode tens of thousands of times, and an ACL can have thousands of
        // entries.
        return answers.computeIfAbsent(acl, list -> new HashMap<>())
                .computeIfAbsent(new Question(perms, who), question -> grants(acl, perms, who));
    }

    /**
     * Clears the cached results of permission checks, since the cache keeps long ACLs in memory. The server calls this
     * on every turn of its event loop.
     */
    public void forgetAnswers() {
        if (!answers.isEmpty()) {
            answers = new IdentityHashMap<>();
        }
    }

    /** Returns the number of entries that were compared with identities so far, as a measure of the work done. */
    public long comparedCount() {
        return comparedCount;
    }

    private boolean grants(List<Acl> acl, int perms, Identities who) {
        for (int i = 0; i < acl.size(); i++) {
            Acl entry = acl.get(i);
            comparedCount++;
            if ((entry.perms() & perms) != 0 && matches(entry.id(), who)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether an ACL grants at least one of the permissions to one of the caller's own identities, ignoring
     * entries that apply to everyone. The super user has all permissions.
     */
    public boolean allowsByName(List<Acl> acl, int perms, Identities who) {
        return who.isSuper()
                || acl.stream()
                        .anyMatch(entry -> (entry.perms() & perms) != 0
                                && !entry.id().scheme().equals(WORLD)
                                && matches(entry.id(), who));
    }

    /**
     * Returns an ACL in its stored form: without duplicates, and with {@code auth} expanded to the connection's
     * authenticated identities.
     *
     * @return null if the ACL is not one that a client may set
     */
    public @Nullable List<Acl> normalize(@Nullable List<Acl> acl, Identities who) {
        if (acl == null || acl.isEmpty()) {
            return null;
        }
        if (acl.size() == 1 && acl.get(0).id().equals(AclId.ANYONE)) {
            return acl.equals(Acl.OPEN) ? Acl.OPEN : acl;
        }
        List<Acl> normal = new ArrayList<>(acl.size());
        Set<Acl> seen = new TreeSet<>(AclOrder::compare);
        for (Acl entry : acl) {
            if (seen.add(entry) && (!addNormal(entry, who, normal) || normal.size() > ACL_ENTRIES_MAX)) {
                return null;
            }
        }
        return List.copyOf(normal);
    }

    /** Returns an ACL with the password hashes masked, for a client without the admin permission. */
    public List<Acl> masked(List<Acl> acl) {
        List<Acl> masked = new ArrayList<>(acl.size());
        for (Acl entry : acl) {
            AclId id = entry.id();
            int colon = AuthScheme.DIGEST.isNameOf(id.scheme()) ? id.id().indexOf(':') : -1;
            masked.add(
                    colon < 0
                            ? entry
                            : new Acl(
                                    entry.perms(), AuthScheme.DIGEST.id(id.id().substring(0, colon) + MASKED_SECRET)));
        }
        return masked;
    }

    /**
     * Returns whether a client may see the password hashes in an ACL, which requires the admin permission. Other
     * clients get a {@linkplain #masked masked} copy.
     */
    public boolean seesSecrets(@Nullable List<Acl> acl, Identities who) {
        return allows(acl, Perms.ADMIN, who);
    }

    private boolean addNormal(Acl entry, Identities who, List<Acl> normal) {
        AclId id = entry.id();
        if (id.id().length() > ID_CHARS_MAX) {
            return false;
        }
        if (id.scheme().equals(WORLD)) {
            normal.add(entry);
            return id.id().equals(ANYONE);
        }
        if (id.scheme().equals(AUTH)) {
            boolean found = false;
            comparedCount += who.ids().size();
            for (AclId proved : who.ids()) {
                AuthScheme scheme = policy.scheme(proved.scheme());
                if (scheme == null ? policy.isOfProvider(proved.scheme()) : scheme.isAuthenticated()) {
                    normal.add(new Acl(entry.perms(), proved));
                    found = true;
                }
            }
            return found;
        }
        AuthScheme scheme = policy.scheme(id.scheme());
        normal.add(entry);
        return scheme == null ? policy.isOfProvider(id.scheme()) && !id.id().isEmpty() : scheme.isValid(id.id());
    }

    private boolean matches(AclId wanted, Identities who) {
        if (wanted.scheme().equals(WORLD)) {
            return wanted.id().equals(ANYONE);
        }
        AuthScheme scheme = policy.scheme(wanted.scheme());
        if (scheme == null) {
            return policy.isOfProvider(wanted.scheme()) && who.contains(wanted);
        }
        return switch (scheme) {
            case IP -> matchesAddress(wanted.id(), who.address());
            case DIGEST, X509, KEY -> who.contains(wanted);
            case SASL ->
                who.contains(wanted)
                        || who.contains(scheme.id(SASL_SUPER_USER))
                        || wanted.id().equals(policy.sasl().anyUser()) && who.has(scheme.schemeName());
            case ENSEMBLE -> false;
        };
    }

    private boolean matchesAddress(String text, IpAddress address) {
        IpRange range = ipRanges.get(text);
        if (range == null) {
            range = IpRange.parse(text);
            if (range == null) {
                return false;
            }
            if (ipRanges.size() >= IP_RANGES_CACHED_MAX) {
                ipRanges.clear();
            }
            ipRanges.put(text, range);
        }
        return range.contains(address);
    }
}
