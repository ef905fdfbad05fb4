package dev.baton.server.tree;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the body of a snapshot: sessions, ACLs, znodes and the terminating path "/". The bytes can arrive in chunks of
 * any size, from a file or from another member. The parser holds one path or ACL at a time, and copies znode data
 * directly into its final array.
 *
 * @protocol storage.md#51-body-also-the-snap-stream-between-servers
 */
public final class SnapshotParser {
    /** The maximum length of a string or buffer in a snapshot. All usual frame limits are far smaller. */
    public static final int LENGTH_MAX = 128 << 20;

    /** The size of the ACL reference and the stat, which follow a znode's data. */
    private static final int AFTER_DATA_BYTES = Long.BYTES + StoredStat.BYTES;

    /** Receives the content of a snapshot in the order in which it is stored. */
    public interface Visitor {
        /** A visitor that ignores the content, for when the parser only has to find the end of the body. */
        Visitor NONE = new Visitor() {};

        default void session(long id, int timeoutMillis) {}

        /** @param acl the ACL, or null if it allows everything */
        default void acl(long reference, @Nullable List<Acl> acl) {}

        /**
         * Called at the start of a znode. The root has the empty path, and {@code path} stays valid until the end of
         * the znode.
         *
         * @param dataLength the length of the data, or -1 if the znode has none
         * @return an array whose trailing bytes the parser fills with the data, or null to skip the znode
         */
        default byte @Nullable [] beginZnode(byte[] path, int pathLength, int dataLength) {
            return null;
        }

        /**
         * Called at the end of a znode that was not skipped. Returns whether the parser should continue.
         *
         * @param content the array returned by {@link #beginZnode}
         * @param stat an array with an encoded {@link StoredStat} at the given offset, valid only during the call
         */
        default boolean endZnode(byte[] content, long aclReference, ByteBuffer stat, int offset) {
            return true;
        }
    }

    /**
     * The fields of a snapshot body, in order. Consecutive fixed-size numbers are parsed as one field, which is faster.
     */
    private enum Field {
        SESSION_COUNT,
        SESSION,
        ACL_COUNT,
        ACL_REFERENCE_AND_ENTRY_COUNT,
        PERMS_AND_SCHEME_LENGTH,
        SCHEME,
        ID_LENGTH,
        ID,
        PATH_LENGTH,
        PATH,
        DATA_LENGTH,
        DATA,
        REFERENCE_STAT_AND_PATH_LENGTH,
        END
    }

    private final Visitor visitor;
    private final int lengthMax;
    private final ByteBuffer numbers = ByteBuffer.allocate(AFTER_DATA_BYTES + Integer.BYTES);

    /**
     * The next field to parse, and the array range that it has yet to fill. If the array is null, the field is skipped.
     */
    private Field field = Field.SESSION_COUNT;

    private byte @Nullable [] target = numbers.array();
    private int targetAt;
    private int targetEnd = Integer.BYTES;

    /** The number of sessions or ACLs still to be read. */
    private int recordsLeft;

    private long aclReference;
    private final List<Acl> entries = new ArrayList<>();
    private int entryCount;
    private int perms;
    private String scheme = "";

    /** The ACL string being read, including its length prefix. */
    private byte[] string = {};

    private byte[] path = new byte[256];
    private int pathLength;
    private byte @Nullable [] content;

    /** Creates a parser that accepts buffers and strings of at most {@code lengthMax} bytes. */
    public SnapshotParser(Visitor visitor, int lengthMax) {
        this.visitor = visitor;
        this.lengthMax = lengthMax;
    }

    /** Returns whether the body is complete, or the visitor has stopped the parser. */
    public boolean isEnded() {
        return field == Field.END;
    }

    /**
     * Parses the next bytes.
     *
     * @return the number of bytes that belong to the body, which is less than {@code length} only at the end of the
     *     body
     * @throws MalformedRecordException if the bytes are not a valid body
     */
    public int parse(byte[] bytes, int offset, int length) {
        int taken = 0;
        while (field != Field.END) {
            int missing = targetEnd - targetAt;
            int part = Math.min(missing, length - taken);
            if (target != null) {
                System.arraycopy(bytes, offset + taken, target, targetAt, part);
            }
            taken += part;
            if (part < missing) {
                targetAt += part;
                break;
            }
            completeField();
        }
        return taken;
    }

    private void completeField() {
        switch (field) {
            case SESSION_COUNT -> {
                recordsLeft = countAt(0);
                nextSession();
            }
            case SESSION -> {
                visitor.session(numbers.getLong(0), numbers.getInt(Long.BYTES));
                nextSession();
            }
            case ACL_COUNT -> {
                recordsLeft = countAt(0);
                nextAcl();
            }
            case ACL_REFERENCE_AND_ENTRY_COUNT -> {
                aclReference = numbers.getLong(0);
                entryCount = numbers.getInt(Long.BYTES) == -1 ? -1 : countAt(Long.BYTES);
                entries.clear();
                nextEntry();
            }
            case PERMS_AND_SCHEME_LENGTH -> {
                perms = numbers.getInt(0);
                expectString(Field.SCHEME, Integer.BYTES);
            }
            case SCHEME -> {
                scheme = new WireReader(string).readString();
                expect(Field.ID_LENGTH, Integer.BYTES);
            }
            case ID_LENGTH -> expectString(Field.ID, 0);
            case ID -> {
                entries.add(new Acl(perms, new AclId(scheme, new WireReader(string).readString())));
                nextEntry();
            }
            case PATH_LENGTH -> expectPath(0);
            case PATH -> expect(pathLength == 1 && path[0] == '/' ? Field.END : Field.DATA_LENGTH, Integer.BYTES);
            case DATA_LENGTH -> expectData();
            case DATA -> expect(Field.REFERENCE_STAT_AND_PATH_LENGTH, numbers.capacity());
            case REFERENCE_STAT_AND_PATH_LENGTH -> {
                if (content == null || visitor.endZnode(content, numbers.getLong(0), numbers, Long.BYTES)) {
                    expectPath(AFTER_DATA_BYTES);
                } else {
                    field = Field.END;
                }
            }
            case END -> throw new IllegalStateException("cannot parse past the end of the snapshot");
        }
    }

    private void nextSession() {
        if (recordsLeft-- > 0) {
            expect(Field.SESSION, Long.BYTES + Integer.BYTES);
        } else {
            expect(Field.ACL_COUNT, Integer.BYTES);
        }
    }

    private void nextAcl() {
        if (recordsLeft-- > 0) {
            expect(Field.ACL_REFERENCE_AND_ENTRY_COUNT, Long.BYTES + Integer.BYTES);
        } else {
            expect(Field.PATH_LENGTH, Integer.BYTES);
        }
    }

    private void nextEntry() {
        if (entries.size() < entryCount) {
            expect(Field.PERMS_AND_SCHEME_LENGTH, 2 * Integer.BYTES);
        } else {
            visitor.acl(aclReference, entryCount < 0 ? null : List.copyOf(entries));
            nextAcl();
        }
    }

    private void expectString(Field next, int lengthOffset) {
        string = new byte[Integer.BYTES + lengthAt(lengthOffset, 0)];
        System.arraycopy(numbers.array(), lengthOffset, string, 0, Integer.BYTES);
        expect(next, string, Integer.BYTES, string.length);
    }

    private void expectPath(int lengthOffset) {
        pathLength = lengthAt(lengthOffset, 0);
        if (pathLength > path.length) {
            path = Arrays.copyOf(path, Math.max(pathLength, 2 * path.length));
        }
        expect(Field.PATH, path, 0, pathLength);
    }

    private void expectData() {
        int length = lengthAt(0, -1);
        content = visitor.beginZnode(path, pathLength, length);
        int bytes = Math.max(0, length);
        int end = content == null ? bytes : content.length;
        expect(Field.DATA, content, end - bytes, end);
    }

    private void expect(Field next, int bytes) {
        expect(next, numbers.array(), 0, bytes);
    }

    private void expect(Field next, byte @Nullable [] array, int from, int to) {
        field = next;
        target = array;
        targetAt = from;
        targetEnd = to;
    }

    private int lengthAt(int offset, int min) {
        int length = numbers.getInt(offset);
        if (length < min || length > lengthMax) {
            throw new MalformedRecordException(
                    "invalid length " + length + " in the field " + field + " of a snapshot");
        }
        return length;
    }

    private int countAt(int offset) {
        int count = numbers.getInt(offset);
        if (count < 0) {
            throw new MalformedRecordException("invalid count " + count + " in the field " + field + " of a snapshot");
        }
        return count;
    }
}
