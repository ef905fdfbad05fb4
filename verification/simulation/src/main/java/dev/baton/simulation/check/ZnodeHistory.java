package dev.baton.simulation.check;

import dev.baton.data.Acl;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.context.ViolationError;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Records the state of each path at each zxid. Eight-byte data is treated as a unique number written by a client. */
public final class ZnodeHistory implements TreeListener {
    /**
     * The state of a path starting at a given zxid.
     *
     * @param value the number stored in the znode, or 0 for none
     * @param childrenOnly whether only the children have changed
     */
    public record Version(long zxid, boolean exists, long value, boolean childrenOnly) {}

    /** Prefix of the paths that recipes use. The checker ignores the data of these znodes. */
    public static final String RECIPES = "/x-";

    private static final Version ABSENT = new Version(0, false, 0, false);
    private static final int SEQUENCE_DIGITS = 10;

    private final DataTree tree;
    private final String free;
    private final Map<String, List<Version>> versions = new HashMap<>();
    private final Map<Long, Long> appeared = new HashMap<>();
    private final Map<String, Long> sequences = new HashMap<>();

    /** @param free prefix of the paths whose data the checker ignores */
    ZnodeHistory(DataTree tree, String free) {
        this.tree = tree;
        this.free = free;
    }

    /** Returns the state of the path at {@code zxid}. */
    public Version at(String path, long zxid) {
        List<Version> all = of(path);
        for (int i = all.size() - 1; i >= 0; i--) {
            Version version = all.get(i);
            if (version.zxid() <= zxid && !version.childrenOnly()) {
                return version;
            }
        }
        return ABSENT;
    }

    /** Returns the changes of the path itself after the first zxid and up to the second, the last change first. */
    public List<Version> between(String path, long afterZxid, long upToZxid) {
        List<Version> all = of(path);
        List<Version> found = new ArrayList<>(0);
        for (int i = all.size() - 1; i >= 0 && all.get(i).zxid() > afterZxid; i--) {
            if (all.get(i).zxid() <= upToZxid && !all.get(i).childrenOnly()) {
                found.add(all.get(i));
            }
        }
        return found;
    }

    /**
     * Returns the zxid of the first change after {@code zxid}: of the znode or, if {@code children} is set, of its
     * children. Returns {@link Long#MAX_VALUE} if there is none.
     */
    public long firstChangeAfter(String path, long zxid, boolean children) {
        List<Version> all = of(path);
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).zxid() <= zxid) {
                return next(all, i + 1, children);
            }
        }
        return next(all, 0, children);
    }

    private static long next(List<Version> all, int from, boolean children) {
        for (int i = from; i < all.size(); i++) {
            if (!children && !all.get(i).childrenOnly()
                    || children && (all.get(i).childrenOnly() || !all.get(i).exists())) {
                return all.get(i).zxid();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Returns the zxid at which a number was written, or null if it never was. */
    public @Nullable Long whereAppeared(long value) {
        return appeared.get(value);
    }

    private List<Version> of(String path) {
        List<Version> all = versions.get(path);
        return all == null ? List.of() : all;
    }

    @Override
    public void created(String path, List<Acl> acl, List<Acl> parentAcl, long zxid) {
        record(path, zxid);
        checkSequence(path, zxid);
        add(ZnodePath.parent(path), new Version(zxid, true, 0, true));
    }

    @Override
    public void dataChanged(String path, List<Acl> acl, long zxid) {
        record(path, zxid);
    }

    @Override
    public void deleted(String path, List<Acl> acl, List<Acl> parentAcl, long zxid) {
        add(path, new Version(zxid, false, 0, false));
        add(ZnodePath.parent(path), new Version(zxid, true, 0, true));
    }

    private void record(String path, long zxid) {
        Znode node = tree.find(path);
        long value = node == null || path.startsWith(free) ? 0 : Values.of(node.data());
        if (value != 0) {
            Long before = appeared.put(value, zxid);
            ViolationError.unless(
                    before == null, "G1", "value %x was written twice, at zxids %x and %x", value, before, zxid);
        }
        add(path, new Version(zxid, true, value, false));
    }

    private void add(String path, Version version) {
        versions.computeIfAbsent(path, key -> new ArrayList<>()).add(version);
    }

    /** Checks that sequence numbers increase with the zxid for as long as the parent exists (rule G11). */
    private void checkSequence(String path, long zxid) {
        int digits = path.length() - SEQUENCE_DIGITS;
        if (digits <= 0 || !path.startsWith("/seq/") || !Character.isDigit(path.charAt(digits))) {
            return;
        }
        long number = Long.parseLong(path.substring(digits));
        Long before = sequences.put(ZnodePath.parent(path), number);
        ViolationError.unless(
                before == null || number > before,
                "G11",
                "sequential znode %s was created at zxid %x, although sequence number %s was already used",
                path,
                zxid,
                before);
    }
}
