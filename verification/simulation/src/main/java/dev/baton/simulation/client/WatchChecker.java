package dev.baton.simulation.client;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.session.WatchUpdate;
import dev.baton.data.AddWatchMode;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.check.ZnodeHistory.Version;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.wire.op.AddWatch;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetChildren;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the watch guarantees for one client (rules I11 and G7). An event comes before any reply that could show its
 * change. A one-shot watch fires once. A persistent watch misses nothing while its connection lasts.
 */
final class WatchChecker {
    private static final int WATCHES_MAX = 3;

    /** A one-shot watch. */
    private static final class OneShot {
        private final String path;
        private final boolean children;
        private long sinceZxid = -1;
        private boolean fired;
        private boolean connectionLost;
        private boolean away;

        OneShot(String path, boolean children) {
            this.path = path;
            this.children = children;
        }
    }

    /** A persistent watch. */
    private static final class Lasting {
        private static final long UNKNOWN = -1;

        private final String path;
        private final List<Long> told = new ArrayList<>();
        private long completeUpTo = UNKNOWN;

        Lasting(String path) {
            this.path = path;
        }
    }

    private final SimContext context;
    private final HistoryChecker historyChecker;
    private final SimClient client;
    private final List<OneShot> oneShots = new ArrayList<>();
    private final List<Lasting> lasting = new ArrayList<>();
    private boolean reconnected;

    WatchChecker(SimContext context, HistoryChecker historyChecker, SimClient client) {
        this.context = context;
        this.historyChecker = historyChecker;
        this.client = client;
        client.listen(this::onAnswer);
    }

    /** Sets a one-shot watch on the znode or on its children. */
    void watch(String path, boolean children) {
        if (oneShots.size() >= WATCHES_MAX) {
            return;
        }
        OneShot watch = new OneShot(path, children);
        WatchUpdate update = WatchUpdate.register(
                children ? WatchUpdate.Kind.CHILDREN : WatchUpdate.Kind.EXISTS, event -> fired(watch, event));
        client.submit(
                children ? new GetChildren.Request(path, true) : new Exists.Request(path, true),
                path,
                update,
                (response, zxid, error) -> {
                    if (error == null && zxid > 0) {
                        watch.sinceZxid = zxid;
                        oneShots.add(watch);
                    }
                });
    }

    /** Sets a persistent watch. */
    void watchPersistent(String path) {
        if (!lasting.isEmpty()) {
            return;
        }
        Lasting watch = new Lasting(path);
        client.submit(
                new AddWatch.Request(path, AddWatchMode.PERSISTENT.code()),
                path,
                WatchUpdate.register(WatchUpdate.Kind.PERSISTENT, event -> told(watch, event)),
                (response, zxid, error) -> {
                    if (error == null && zxid > 0) {
                        watch.completeUpTo = zxid;
                        lasting.add(watch);
                    }
                });
    }

    void onState(ConnectionStateChange change) {
        if (change.state() == ConnectionState.LOST || change.state() == ConnectionState.CLOSED) {
            oneShots.clear();
            lasting.clear();
        } else if (change.state() == ConnectionState.SUSPENDED) {
            oneShots.forEach(watch -> {
                watch.connectionLost = true;
                watch.away = true;
            });
            lasting.forEach(watch -> watch.completeUpTo = Lasting.UNKNOWN);
        }
        reconnected = change.state() == ConnectionState.CONNECTED;
    }

    private void fired(OneShot watch, WatchedEvent event) {
        ViolationError.unless(!watch.fired, "I11", "a one-shot watch on %s fired twice: %s", watch.path, event);
        watch.fired = true;
        context.reached(watch.connectionLost ? CoveragePoint.WATCH_FIRED_AFTER_RECONNECT : CoveragePoint.WATCH_FIRED);
        oneShots.remove(watch);
        if (event.zxid() > 0 && watch.sinceZxid >= 0 && !watch.connectionLost) {
            long due = historyChecker.paths().firstChangeAfter(watch.path, watch.sinceZxid, watch.children);
            ViolationError.unless(
                    due == event.zxid(),
                    "I11",
                    "a watch on %s, set at zxid %x, fired for zxid %x, but the first change was at %x",
                    watch.path,
                    watch.sinceZxid,
                    event.zxid(),
                    due);
        }
    }

    /**
     * Updates what a one-shot watch is expected to report after a reconnect. A watch on a missing znode starts over: if
     * the znode was created and deleted again while the client was disconnected, the server has no trace of that and
     * sends no event.
     */
    private void settle(OneShot watch, long zxid) {
        if (watch.away && reconnected) {
            watch.away = false;
            boolean waited = !watch.children
                    && !historyChecker.paths().at(watch.path, watch.sinceZxid).exists();
            if (waited && !historyChecker.paths().at(watch.path, zxid).exists()) {
                watch.sinceZxid = zxid;
            }
        }
    }

    private static void told(Lasting watch, WatchedEvent event) {
        if (event.zxid() > 0) {
            watch.told.add(event.zxid());
        }
    }

    /**
     * Checks that no watch event is missing when a reply arrives. The reply reflects all changes up to {@code zxid}, so
     * the events for those changes must already have been delivered.
     */
    private void onAnswer(long zxid) {
        for (OneShot watch : oneShots) {
            settle(watch, zxid);
            long due = historyChecker.paths().firstChangeAfter(watch.path, watch.sinceZxid, watch.children);
            ViolationError.unless(
                    due > zxid,
                    "I11",
                    "session %x received a reply at zxid %x before the watch event for the change of %s at zxid %x",
                    client.sessionId(),
                    zxid,
                    watch.path,
                    due);
        }
        for (Lasting watch : lasting) {
            if (watch.completeUpTo == Lasting.UNKNOWN) {
                watch.completeUpTo = reconnected ? zxid : Lasting.UNKNOWN;
                watch.told.clear();
                continue;
            }
            for (Version version : historyChecker.paths().between(watch.path, watch.completeUpTo, zxid)) {
                ViolationError.unless(
                        watch.told.contains(version.zxid()),
                        "G7",
                        "session %x received a reply at zxid %x, but its persistent watch missed the change"
                                + " of %s at zxid %x",
                        client.sessionId(),
                        zxid,
                        watch.path,
                        version.zxid());
                context.reached(CoveragePoint.PERSISTENT_WATCH_COMPLETE);
            }
            if (zxid > watch.completeUpTo) {
                watch.completeUpTo = zxid;
                watch.told.removeIf(told -> told <= zxid);
            }
        }
    }
}
