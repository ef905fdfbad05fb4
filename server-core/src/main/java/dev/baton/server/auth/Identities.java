package dev.baton.server.auth;

import dev.baton.data.AclId;
import dev.baton.data.ClientInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The distinct identities of a connection, in the order in which they were granted. Immutable. */
public final class Identities {
    /** The scheme of the super user identity, which only the operator's configuration can grant. */
    public static final String SUPER_SCHEME = "super";

    private static final int LINEAR_SEARCH_MAX = 4;
    private static final AclId SUPER = new AclId(SUPER_SCHEME, "");
    private static final IpAddress NO_ADDRESS = IpAddress.of(new byte[4]);

    /** The identities used for transactions that the server initiates itself. They are never checked against an ACL. */
    public static final Identities SERVER = ofAddress(NO_ADDRESS);

    /**
     * The remote address, or null if these identities were forwarded by another member. In that case the address is
     * parsed from the IDs on first use, since few ACL checks need it.
     */
    private @Nullable IpAddress address;

    private final List<AclId> ids;

    /** The same IDs, indexed for fast lookup, since an ACL check looks up every entry of the ACL. */
    private final Collection<AclId> index;

    private final boolean isSuper;

    private Identities(@Nullable IpAddress address, List<AclId> ids) {
        this.address = address;
        this.ids = ids;
        this.index = ids.size() <= LINEAR_SEARCH_MAX ? ids : new HashSet<>(ids);
        this.isSuper = index.contains(SUPER);
    }

    /** Returns the identity that every connection has: its remote address. */
    public static Identities ofAddress(IpAddress address) {
        return new Identities(address, List.of(new AclId(AuthScheme.IP.schemeName(), address.toString())));
    }

    /**
     * Returns the identities forwarded by another member.
     *
     * @param ids the identities, in the order in which they were granted
     */
    public static Identities forwarded(List<AclId> ids) {
        return new Identities(null, List.copyOf(ids));
    }

    /** Returns a copy with the given identity added. */
    public Identities with(AclId id) {
        if (contains(id)) {
            return this;
        }
        List<AclId> more = new ArrayList<>(ids.size() + 1);
        more.addAll(ids);
        more.add(id);
        return new Identities(address, List.copyOf(more));
    }

    /** Returns a copy with the super user identity added. */
    public Identities withSuper() {
        return with(SUPER);
    }

    public boolean isSuper() {
        return isSuper;
    }

    boolean contains(AclId id) {
        return index.contains(id);
    }

    /** Returns whether one of the identities has this scheme. */
    public boolean has(String scheme) {
        for (AclId id : ids) {
            if (id.scheme().equals(scheme)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the remote address of the connection, or 0.0.0.0 if it is unknown. */
    public IpAddress address() {
        IpAddress known = address;
        if (known == null) {
            known = forwardedAddress();
            address = known;
        }
        return known;
    }

    private IpAddress forwardedAddress() {
        IpAddress forwarded = NO_ADDRESS;
        for (AclId id : ids) {
            IpAddress parsed = AuthScheme.IP.isNameOf(id.scheme()) ? IpAddress.parse(id.id()) : null;
            if (parsed != null) {
                forwarded = parsed;
            }
        }
        return forwarded;
    }

    public List<AclId> ids() {
        return ids;
    }

    /** Returns the identities as they appear in a whoAmI reply, without secrets. */
    public List<ClientInfo> describe() {
        List<ClientInfo> infos = new ArrayList<>(ids.size());
        for (AclId id : ids) {
            infos.add(new ClientInfo(id.scheme(), AuthScheme.DIGEST.isNameOf(id.scheme()) ? userOf(id.id()) : id.id()));
        }
        return infos;
    }

    private static String userOf(String digestId) {
        int colon = digestId.indexOf(':');
        return colon < 0 ? digestId : digestId.substring(0, colon);
    }
}
