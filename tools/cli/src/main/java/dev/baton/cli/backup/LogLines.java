package dev.baton.cli.backup;

import dev.baton.server.backup.Change;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Summarizes the most recent changes in a log, collapsing each burst into one line. A burst is a long run of the same
 * operation by one session under one top-level znode, such as a recursive delete. Other clients can write in between.
 */
final class LogLines {
    private static final int BURST_CHANGES_MIN = 20;
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    /**
     * The longest pause after which a client's changes still count as the same burst if a leader election lies in
     * between. The client carries on after the election, and the operator needs the state from before the whole burst.
     */
    private static final Duration ELECTION_PAUSE_MAX = Duration.ofSeconds(60);

    /**
     * A line of output: a single change or a burst.
     *
     * @param path the root of the smallest subtree that contains all changes
     * @param zxidBefore the zxid of the state before the first change
     */
    record Line(Change first, Change last, long count, String path, long zxidBefore) {
        boolean isBurst() {
            return count > 1;
        }

        private Line with(Change next) {
            String common = path;
            while (!ZnodePath.isWithin(next.path(), common)) {
                common = ZnodePath.parent(common);
            }
            return new Line(first, next, count + 1, common, zxidBefore);
        }
    }

    private record Key(long session, Change.Operation operation, String topLevelPath) {}

    /** A series of similar changes, which is collapsed into one line if it grows long enough. */
    private static final class Run {
        /**
         * One line per change, keyed by its position in the log. Used while the series is too short to be collapsed
         * into one line.
         */
        final Map<Long, Line> singles = new TreeMap<>();

        Line whole;
        long lastPosition;

        Run(Line first) {
            whole = first;
        }

        boolean isBurst() {
            return whole.count() >= BURST_CHANGES_MIN;
        }

        boolean endsBefore(Change next) {
            Change last = whole.last();
            boolean afterElection = Zxid.epoch(next.zxid()) != Zxid.epoch(last.zxid());
            return Duration.between(last.time(), next.time()).compareTo(afterElection ? ELECTION_PAUSE_MAX : PAUSE_MAX)
                    > 0;
        }
    }

    private final int linesMax;
    private final boolean findsBursts;
    private final Predicate<Change> isWanted;

    /** The series of similar changes that may still grow, least recently extended first. */
    private final Map<Key, Run> runs = new LinkedHashMap<>();

    private final NavigableMap<Long, Line> lines = new TreeMap<>();
    private long position;
    private long omitted;

    /**
     * @param isWanted selects which lines to show. It is applied to a line's last change, so that a collapsed series is
     *     never split
     */
    LogLines(int linesMax, boolean findsBursts, Predicate<Change> isWanted) {
        this.linesMax = linesMax;
        this.findsBursts = findsBursts;
        this.isWanted = isWanted;
    }

    /** Adds the next change from the log. */
    void add(Change change, long zxidBefore) {
        Line single = new Line(change, change, 1, change.path(), zxidBefore);
        position++;
        if (!findsBursts) {
            keep(position, single);
            return;
        }
        for (Iterator<Run> oldest = runs.values().iterator(); oldest.hasNext(); ) {
            Run run = oldest.next();
            if (!run.endsBefore(change)) {
                break;
            }
            oldest.remove();
            close(run);
        }
        int slash = change.path().indexOf('/', 1);
        String top = slash < 0 ? change.path() : change.path().substring(0, slash);
        Key key = new Key(change.session(), change.operation(), top);
        Run run = runs.remove(key);
        if (run != null && run.endsBefore(change)) {
            close(run);
            run = null;
        }
        if (run == null) {
            run = new Run(single);
        } else {
            run.whole = run.whole.with(change);
        }
        runs.put(key, run);
        run.lastPosition = position;
        if (run.isBurst()) {
            run.singles.clear();
        } else {
            run.singles.put(position, single);
        }
    }

    private void close(Run run) {
        if (run.isBurst()) {
            keep(run.lastPosition, run.whole);
        } else {
            run.singles.forEach(this::keep);
        }
    }

    private void keep(long at, Line line) {
        if (isWanted.test(line.last())) {
            lines.put(at, line);
            if (lines.size() > linesMax) {
                omitted += lines.pollFirstEntry().getValue().count();
            }
        }
    }

    /** Returns the last lines, once all changes have been added. A burst is positioned at its last change. */
    List<Line> finish() {
        runs.values().forEach(this::close);
        runs.clear();
        return new ArrayList<>(lines.values());
    }

    /** Returns the number of matching changes that precede the lines returned by {@link #finish}. */
    long omitted() {
        return omitted;
    }
}
