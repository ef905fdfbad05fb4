package dev.baton.client;

import dev.baton.client.session.Chroot;
import dev.baton.data.Acl;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.CreateTtl;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Reconfig;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts API arguments to protocol requests, which use server paths. */
final class RequestMapper {
    private RequestMapper() {}

    static CreateRequest create(String serverPath, byte @Nullable [] data, CreateOptions options, List<Acl> acl) {
        int flags = options.mode().flag();
        if (options.mode().isContainer()) {
            return new CreateContainer.Request(serverPath, data, acl, flags);
        }
        if (options.ttl() != null) {
            return new CreateTtl.Request(
                    serverPath, data, acl, flags, options.ttl().toMillis());
        }
        return new Create2.Request(serverPath, data, acl, flags);
    }

    static MultiRead.Request multiRead(ReadBatch reads, Chroot chroot) {
        List<OpRequest> ops = new ArrayList<>(reads.size());
        for (ReadBatch.Item item : reads.items()) {
            String serverPath = chroot.toServer(item.path());
            ops.add(
                    item.children()
                            ? new GetChildren.Request(serverPath, false)
                            : new GetData.Request(serverPath, false));
        }
        return new MultiRead.Request(ops);
    }

    static Reconfig.Request reconfig(Reconfiguration change) {
        return new Reconfig.Request(
                joined(change.joining()), joined(change.leaving()), joined(change.members()), change.fromVersion());
    }

    private static @Nullable String joined(@Nullable List<String> parts) {
        return parts == null || parts.isEmpty() ? null : String.join(",", parts);
    }
}
