package dev.baton.server.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredZnodeTest {
    private static final long UNKNOWN_REFERENCE = 7;

    @Test
    void anUnknownAclAllowsNothing() {
        assertThat(aclOf(UNKNOWN_REFERENCE)).isEqualTo(TreeLoader.CLOSED);
    }

    @Test
    void aZnodeWithoutAnAclIsOpen() {
        assertThat(aclOf(AclTable.OPEN_REFERENCE)).isEqualTo(Acl.OPEN);
    }

    private static List<Acl> aclOf(long reference) {
        WireWriter out = new WireWriter();
        out.writeInt(0); // no sessions
        out.writeInt(0); // no ACLs
        out.writeString("");
        out.writeBuffer(null);
        out.writeLong(reference);
        out.writeBytes(new byte[StoredStat.BYTES], 0, StoredStat.BYTES);
        out.writeString("/");
        StoredZnode.Finder finder = new StoredZnode.Finder("/");
        Bodies.parse(out.toByteArray(), 0, finder);
        StoredZnode root = finder.found();
        assertThat(root).isNotNull();
        return root.acl();
    }
}
