package dev.baton.server.prepare;

import dev.baton.data.Acl;
import dev.baton.server.txn.CheckVersionTxn;
import dev.baton.server.txn.CreateContainerTxn;
import dev.baton.server.txn.CreateTtlTxn;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.DeleteTxn;
import dev.baton.server.txn.SetAclTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.Txn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes an upper bound for the encoded size of a transaction without encoding it. A transaction can be far larger
 * than its request: {@code auth} in an ACL expands to all identities of the client, and closing a session lists all its
 * ephemeral znodes.
 */
final class TxnSize {
    /** The size of an entry's header and digest, plus the packet that carries it. */
    private static final int ENVELOPE_BYTES = 128;

    /** The size of an operation's fields other than its path, data and ACL, including its header in a multi. */
    private static final int OPERATION_BYTES = 32;

    private static final int ACL_ENTRY_BYTES = 12;

    /** The heap that the leader needs to track one pending operation. */
    private static final int OPERATION_HEAP_BYTES = 768;

    private static final int ACL_ENTRY_HEAP_BYTES = 128;

    private final int bytesMax;
    private long bytes;
    private long heapBytes;

    TxnSize(int bytesMax) {
        this.bytesMax = bytesMax;
        reset();
    }

    /** Resets the size for the next transaction. */
    void reset() {
        bytes = ENVELOPE_BYTES;
        heapBytes = 0;
    }

    /** Returns whether the transaction is still small enough for every member to accept it. */
    boolean fits() {
        return bytes <= bytesMax;
    }

    /** Returns how much more heap the transaction takes than a plain write of the same encoded size. */
    long extraHeapBytes() {
        return Math.max(0, heapBytes - OPERATION_HEAP_BYTES - ACL_ENTRY_HEAP_BYTES);
    }

    /** Adds the size of a single write, or of one operation in a multi. */
    void add(Txn txn) {
        heapBytes += OPERATION_HEAP_BYTES;
        if (txn instanceof SetDataTxn set) {
            add(set.path(), set.data(), null);
        } else if (txn instanceof CreateTxn create) {
            add(create.path(), create.data(), create.acl());
        } else if (txn instanceof DeleteTxn delete) {
            add(delete.path(), null, null);
        } else if (txn instanceof CheckVersionTxn check) {
            add(check.path(), null, null);
        } else if (txn instanceof CreateContainerTxn create) {
            add(create.path(), create.data(), create.acl());
        } else if (txn instanceof CreateTtlTxn create) {
            add(create.path(), create.data(), create.acl());
        } else if (txn instanceof SetAclTxn set) {
            add(set.path(), null, set.acl());
        } else {
            // An error result consists of its code and, in a multi, its header.
            bytes += 3 * Integer.BYTES;
        }
    }

    /** Adds the size of an ephemeral znode's path, for a session that is being closed. */
    void addEphemeral(String path) {
        bytes += Integer.BYTES + utf8Length(path);
        heapBytes += OPERATION_HEAP_BYTES + path.length();
    }

    private void add(String path, byte @Nullable [] data, @Nullable List<Acl> acl) {
        bytes += OPERATION_BYTES + utf8Length(path) + (data == null ? 0 : data.length);
        // An expanded ACL can repeat a long ID thousands of times, so stop adding once the size limit is exceeded.
        for (int i = 0; acl != null && i < acl.size() && fits(); i++) {
            Acl entry = acl.get(i);
            bytes += ACL_ENTRY_BYTES
                    + utf8Length(entry.id().scheme())
                    + utf8Length(entry.id().id());
            heapBytes += ACL_ENTRY_HEAP_BYTES;
        }
    }

    private static int utf8Length(String text) {
        int length = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                length += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return length;
    }
}
