package dev.baton.server.tree;

import dev.baton.data.Acl;
import dev.baton.server.auth.AclOrder;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Interns ACLs, with reference counting. Each distinct ACL gets a positive reference, which is stable while any znode
 * uses it and may be reused for another ACL afterwards. {@link #OPEN_REFERENCE} means "no ACL", which allows
 * everything.
 */
public final class AclTable {
    /** The ACL reference of a znode that has no ACL. */
    public static final int OPEN_REFERENCE = -1;

    private static final int LIST_HEAP_BYTES = 96;
    private static final int ENTRY_HEAP_BYTES = 192;

    /**
     * The heap estimate per character. A character takes up to two bytes, and a snapshot encodes the whole table in one
     * buffer that grows by doubling.
     */
    private static final int CHAR_HEAP_BYTES = 8;

    private long heapBytes;

    /** The interned ACLs, indexed by reference. Unused references have a null entry. */
    private final List<@Nullable List<Acl>> lists = new ArrayList<>();

    private final Map<List<Acl>, Integer> references = new TreeMap<>(AclOrder::compareLists);
    private int[] uses = new int[16];
    /** A stack of unused ACL references. */
    private int[] free = new int[16];

    private int freeCount;
    /**
     * The most recently used reference. Consecutive creates usually share an ACL, and one comparison is cheaper than a
     * lookup.
     */
    private int latest = OPEN_REFERENCE;

    AclTable() {
        lists.add(null);
    }

    /**
     * Returns the ACL with the given reference, or {@link Acl#OPEN} for {@link #OPEN_REFERENCE}.
     *
     * @throws IllegalArgumentException if the reference is not in use
     */
    public List<Acl> get(int reference) {
        if (reference == OPEN_REFERENCE) {
            return Acl.OPEN;
        }
        List<Acl> list = reference > 0 && reference < lists.size() ? lists.get(reference) : null;
        if (list == null) {
            throw new IllegalArgumentException("unknown ACL reference " + reference);
        }
        return list;
    }

    /** Returns the number of distinct ACLs in use. */
    public int size() {
        return references.size();
    }

    /** Returns how many znodes have an ACL that matches. Each distinct ACL is tested once. */
    public long countZnodes(Predicate<List<Acl>> test) {
        return references.entrySet().stream()
                .filter(entry -> test.test(entry.getKey()))
                .mapToLong(entry -> uses[entry.getValue()])
                .sum();
    }

    /**
     * Returns the reference for an ACL, adding the ACL if it is new, and increments its use count. Returns the open
     * reference for null.
     */
    int acquire(@Nullable List<Acl> acl) {
        if (acl == null) {
            return OPEN_REFERENCE;
        }
        if (latest > 0 && acl.equals(lists.get(latest))) {
            uses[latest]++;
            return latest;
        }
        Integer known = references.get(acl);
        int reference = known == null ? define(List.copyOf(acl)) : known;
        uses[reference]++;
        latest = reference;
        return reference;
    }

    /** Increments the use count of a reference that is in the table. */
    void retain(int reference) {
        if (reference != OPEN_REFERENCE) {
            uses[reference]++;
        }
    }

    /** Decrements the use count of a reference, and frees it at zero. */
    void release(int reference) {
        if (reference == OPEN_REFERENCE || --uses[reference] > 0) {
            return;
        }
        drop(reference);
    }

    /**
     * Returns the reference for an ACL, adding the ACL if it is new, without incrementing its use count. An ACL that no
     * znode uses is removed by the next call to {@link #dropUnused()}.
     */
    int define(List<Acl> acl) {
        Integer known = references.get(acl);
        if (known != null) {
            return known;
        }
        int reference = freeCount > 0 ? free[--freeCount] : lists.size();
        if (reference == lists.size()) {
            lists.add(acl);
            if (reference >= uses.length) {
                uses = Arrays.copyOf(uses, 2 * uses.length);
            }
        } else {
            lists.set(reference, acl);
        }
        references.put(acl, reference);
        heapBytes += heapBytesOf(acl);
        return reference;
    }

    /** Frees the ACL references that were defined but never used. */
    void dropUnused() {
        for (int reference = lists.size() - 1; reference > 0; reference--) {
            if (lists.get(reference) != null && uses[reference] == 0) {
                drop(reference);
            }
        }
    }

    /** Writes the table in snapshot format. */
    void write(WireWriter out) {
        out.writeInt(references.size());
        for (int reference = 1; reference < lists.size(); reference++) {
            List<Acl> acl = lists.get(reference);
            if (acl != null) {
                out.writeLong(reference);
                DataRecords.writeAcl(out, acl);
            }
        }
    }

    /** Returns how many znodes use an ACL reference. */
    int uses(int reference) {
        return uses[reference];
    }

    /** Estimates the heap used by the interned ACLs. */
    public long heapBytes() {
        return heapBytes;
    }

    /**
     * Estimates the heap that giving a znode this ACL would add. The open ACL is always free, because an operator may
     * need to set it in order to delete znodes from a full tree.
     */
    public long growthFor(List<Acl> acl) {
        return acl.equals(Acl.OPEN) || references.containsKey(acl) ? 0 : heapBytesOf(acl);
    }

    private static long heapBytesOf(List<Acl> acl) {
        long bytes = LIST_HEAP_BYTES;
        for (Acl entry : acl) {
            bytes += ENTRY_HEAP_BYTES + (long) CHAR_HEAP_BYTES * entry.id().id().length();
        }
        return bytes;
    }

    private void drop(int reference) {
        heapBytes -= heapBytesOf(get(reference));
        references.remove(get(reference));
        lists.set(reference, null);
        if (latest == reference) {
            latest = OPEN_REFERENCE;
        }
        if (freeCount == free.length) {
            free = Arrays.copyOf(free, 2 * freeCount);
        }
        free[freeCount++] = reference;
    }
}
