package dev.baton.server.tree;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A znode in a snapshot.
 *
 * @param data the znode's data, or null if it has none
 */
@SuppressWarnings("ArrayRecordComponent") // stored znodes are never compared
public record StoredZnode(byte @Nullable [] data, List<Acl> acl, StoredStat stat) {
    /** Looks for one znode in a snapshot, and stops the parser there. It needs no memory for the other znodes. */
    public static final class Finder implements SnapshotParser.Visitor {
        private final byte[] wanted;
        private final Map<Long, List<Acl>> acls = new HashMap<>();
        private boolean hasData;
        private @Nullable StoredZnode found;

        public Finder(String path) {
            wanted = (path.equals("/") ? "" : path).getBytes(StandardCharsets.UTF_8);
            acls.put((long) AclTable.OPEN_REFERENCE, Acl.OPEN);
        }

        /**
         * Returns the znode that was found, or null if the snapshot does not contain it. Call this once parsing has
         * finished.
         */
        public @Nullable StoredZnode found() {
            return found;
        }

        @Override
        public void acl(long reference, @Nullable List<Acl> acl) {
            acls.put(reference, acl == null ? Acl.OPEN : acl);
        }

        @Override
        public byte @Nullable [] beginZnode(byte[] path, int pathLength, int dataLength) {
            hasData = dataLength >= 0;
            return Arrays.equals(path, 0, pathLength, wanted, 0, wanted.length)
                    ? new byte[Math.max(0, dataLength)]
                    : null;
        }

        @Override
        public boolean endZnode(byte[] content, long aclReference, ByteBuffer stat, int offset) {
            WireReader in = new WireReader(stat.array(), offset, StoredStat.BYTES);
            found = new StoredZnode(
                    hasData ? content : null, acls.getOrDefault(aclReference, TreeLoader.CLOSED), StoredStat.read(in));
            return false;
        }
    }
}
