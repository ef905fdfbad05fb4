package dev.baton.server.op;

import dev.baton.data.Acl;
import dev.baton.data.Perms;
import dev.baton.server.auth.Identities;
import dev.baton.server.tree.Znode;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import dev.baton.wire.op.GetAcl;
import java.util.List;

/** Handles {@code getACL}. Password hashes are masked unless the client has the admin permission. */
final class GetAclHandler implements Handler<GetAcl.Request> {
    private final ZnodeReader reader;

    GetAclHandler(ZnodeReader reader) {
        this.reader = reader;
    }

    @Override
    public int handle(GetAcl.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        Znode node = reader.find(request.path());
        int refusal = reader.refusal(node, Perms.READ | Perms.ADMIN, who);
        if (node != null && refusal == OK) {
            List<Acl> acl = reader.aclOf(node);
            boolean all = reader.access().seesSecrets(acl, who);
            WireWriter entries = new WireWriter();
            DataRecords.writeAcl(entries, all ? acl : reader.access().masked(acl));
            reply.worked((long) ReplyBuilder.ZNODE_WORK * acl.size());
            if (!reply.reserve(entries.size())) {
                return NO_ROOM;
            }
            WireWriter body = reply.body();
            body.writeBytes(entries.array(), 0, entries.size());
            node.writeStat(body);
        }
        return refusal;
    }
}
