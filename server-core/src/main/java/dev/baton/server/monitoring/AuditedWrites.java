package dev.baton.server.monitoring;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ClientInfo;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.server.auth.Identities;
import dev.baton.server.tree.ApplyResult;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Reconfig;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes writes for the audit log. The descriptions contain neither data nor passwords. */
public final class AuditedWrites {
    private AuditedWrites() {}

    /** Reports a completed write to the audit log. */
    public static void report(
            MonitoredServer server, long sessionId, Identities who, OpRequest write, ApplyResult result) {
        // All operations of a multi share these strings, which can be long.
        Author author = new Author(
                sessionId,
                who.describe().stream().map(ClientInfo::user).collect(Collectors.joining(",")),
                who.address().toString());
        boolean ok = result.err() == 0;
        List<OpRequest> parts = write instanceof Multi.Request multi ? multi.ops() : List.of(write);
        for (OpRequest part : parts) {
            ServerEvents.AuditedWrite described = describe(author, part, ok);
            if (described != null) {
                server.report(events -> events.writeAudited(described));
            }
        }
    }

    private static ServerEvents.@Nullable AuditedWrite describe(Author author, OpRequest request, boolean ok) {
        return switch (request) {
            case CreateRequest create ->
                author.wrote("create", create.path(), typeOf(create), textOf(create.acl()), ok);
            case Delete.Request delete -> author.wrote("delete", delete.path(), "", "", ok);
            case SetData.Request change -> author.wrote("setData", change.path(), "", "", ok);
            case SetAcl.Request change -> author.wrote("setAcl", change.path(), "", textOf(change.acl()), ok);
            case Reconfig.Request _ -> author.wrote("reconfig", "", "", "", ok);
            default -> null;
        };
    }

    private record Author(long sessionId, String users, String address) {
        ServerEvents.AuditedWrite wrote(String operation, String path, String type, String acl, boolean ok) {
            return new ServerEvents.AuditedWrite(sessionId, users, address, operation, path, type, acl, ok);
        }
    }

    private static String typeOf(CreateRequest create) {
        for (CreateMode mode : CreateMode.values()) {
            if (mode.flag() == create.flags()) {
                return mode.name().toLowerCase(Locale.ROOT);
            }
        }
        return "";
    }

    /** Formats an ACL as {@code scheme:id:permissions}, omitting the password hash of digest IDs. */
    private static String textOf(@Nullable List<Acl> acl) {
        return acl == null
                ? ""
                : acl.stream()
                        .map(entry ->
                                entry.id().scheme() + ":" + withoutHash(entry.id()) + ":" + letters(entry.perms()))
                        .collect(Collectors.joining(","));
    }

    private static String withoutHash(AclId id) {
        int colon = id.id().indexOf(':');
        return id.scheme().equals("digest") && colon >= 0 ? id.id().substring(0, colon) : id.id();
    }

    private static String letters(int perms) {
        return ((perms & Perms.CREATE) != 0 ? "c" : "")
                + ((perms & Perms.DELETE) != 0 ? "d" : "")
                + ((perms & Perms.READ) != 0 ? "r" : "")
                + ((perms & Perms.WRITE) != 0 ? "w" : "")
                + ((perms & Perms.ADMIN) != 0 ? "a" : "");
    }
}
