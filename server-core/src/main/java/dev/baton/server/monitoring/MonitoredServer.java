package dev.baton.server.monitoring;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabStatus;
import dev.baton.server.zab.wire.SideMessage;
import java.util.function.Consumer;

/** What this package may do with its server: read the state, send side messages, and report events. */
public interface MonitoredServer {
    /** Returns the monotonic time at the start of the current turn of the event loop. */
    long nowNanos();

    /** Returns the wall clock time at the start of the current turn of the event loop. It may go backwards. */
    long wallMillis();

    /** Returns the settings with which the server started, including the member list in its file. */
    ZabConfig zabConfig();

    /** Returns the active member list. */
    EnsembleConfig ensembleConfig();

    ZabStatus zabStatus();

    ServerMode mode();

    /** Returns the member from which this one receives transactions: an observer master, or the leader, even itself. */
    long master();

    /** Returns whether this member still has its role, although its leader or its quorum is silent. */
    boolean isOutOfContact();

    /** Returns whether the disk has stopped completing writes, as opposed to being slow. */
    boolean isDiskHung();

    /** Returns whether this leader rejects clients because of {@code leaderServes=no}. */
    boolean refusesClients();

    /** Returns whether this member's data is known to differ from that of another member. */
    boolean hasDataProblem();

    /** Returns the last transaction in the tree. */
    long appliedZxid();

    long treeHeapBytes();

    /** Returns the number of sessions that count against the limit. */
    int sessionCount();

    int connectionCount();

    /** Returns whether the peer can take side messages and is not congested. */
    boolean hasRoomForSideMessage(long peer);

    /** Sends a message if the peer {@linkplain #hasRoomForSideMessage has room}. Returns whether it was sent. */
    boolean offer(long peer, SideMessage message);

    /** Reports an event to the server's listeners at the end of the turn. */
    void report(Consumer<ServerEvents> event);
}
