package dev.baton.server.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.DataRecords;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads a snapshot body without the repairs that {@link TreeLoader} makes, and checks that it is well-formed. */
final class BodyReader {
    private BodyReader() {}

    static TreeImage read(byte[] body) {
        WireReader in = new WireReader(body);
        Map<Long, Integer> sessions = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            assertThat(sessions.put(in.readLong(), in.readInt())).isNull();
        }
        Map<Long, List<Acl>> acls = new HashMap<>();
        acls.put(-1L, null);
        for (int left = in.readInt(); left > 0; left--) {
            long reference = in.readLong();
            assertThat(reference).isPositive();
            assertThat(acls.put(reference, DataRecords.readNullableAcl(in))).isNull();
        }
        ZnodeDigest digests = new ZnodeDigest();
        Map<String, NodeImage> nodes = new TreeMap<>();
        for (String path = in.readString(); !path.equals("/"); path = in.readString()) {
            byte[] data = in.readNullableBuffer();
            long reference = in.readLong();
            assertThat(acls).as("reference of %s", path).containsKey(reference);
            StoredStat stat = new StoredStat(
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    in.readInt(),
                    in.readInt(),
                    in.readInt(),
                    in.readLong(),
                    in.readLong());
            String hex = data == null ? null : HexFormat.of().formatHex(data);
            boolean parentFirst =
                    path.isEmpty() ? nodes.isEmpty() : nodes.containsKey(path.substring(0, path.lastIndexOf('/')));
            assertThat(parentFirst).as("parent before %s", path).isTrue();
            NodeImage image = new NodeImage(path, hex, acls.get(reference), stat, digests.of(path, data, stat));
            assertThat(nodes.put(path, image)).as("%s once only", path).isNull();
        }
        in.expectEnd();
        return new TreeImage(nodes, sessions);
    }
}
