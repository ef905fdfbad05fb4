package dev.baton.server.admin.contract;

import dev.baton.data.Acl;
import dev.baton.data.Stat;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code znode}.
 *
 * @param sessionId the owner of an ephemeral znode, or null
 * @param data the data in Base64, or null if there is none or it was not requested
 * @param children one page of the children, or null if they were not requested
 * @param childrenLeft the number of children that follow this page
 */
public record ZnodeView(
        String path,
        String createdZxid,
        String modifiedZxid,
        String childrenZxid,
        long created,
        long modified,
        int version,
        int childrenVersion,
        int aclVersion,
        @Nullable String sessionId,
        int dataLength,
        int childCount,
        @Nullable String data,
        List<AclEntry> acl,
        @Nullable List<Child> children,
        int childrenLeft) {

    /** An entry of the ACL. */
    public record AclEntry(String scheme, String id, int perms) {}

    /** A child, whose {@code childCount} is null if its stat is unknown. */
    public record Child(String name, @Nullable Integer childCount, boolean ephemeral) {}

    /** Returns the view of a znode, with the children sorted by name. */
    public static ZnodeView of(
            String path, Stat stat, byte @Nullable [] data, List<Acl> acl, @Nullable List<Child> children, int left) {
        return new ZnodeView(
                path,
                TextFormat.hex(stat.czxid()),
                TextFormat.hex(stat.mzxid()),
                TextFormat.hex(stat.pzxid()),
                stat.ctime(),
                stat.mtime(),
                stat.version(),
                stat.cversion(),
                stat.aversion(),
                stat.ephemeralOwner() == 0 ? null : TextFormat.hex(stat.ephemeralOwner()),
                stat.dataLength(),
                stat.numChildren(),
                TextFormat.base64(data),
                acl.stream()
                        .map(one -> new AclEntry(one.id().scheme(), one.id().id(), one.perms()))
                        .toList(),
                children == null
                        ? null
                        : children.stream()
                                .sorted(Comparator.comparing(Child::name))
                                .toList(),
                left);
    }
}
