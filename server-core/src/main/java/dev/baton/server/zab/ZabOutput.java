package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.sync.SyncPlan;
import org.jspecify.annotations.Nullable;

/**
 * An output of {@link ZabMachine}, which the driver executes. It executes the outputs in order, with one exception: a
 * {@link Send} waits for its token.
 */
public sealed interface ZabOutput {
    /** One constant for each type of output. */
    enum Kind {
        SEND,
        PERSIST,
        SET_EPOCHS,
        SAVE_ENSEMBLE,
        TRUNCATE,
        INSTALL_SNAPSHOT,
        START_SYNC,
        COMMIT,
        CONNECT,
        DISCONNECT,
        ROLE_CHANGED,
        CONFIGURE,
        RECEIVED,
        SYNCED,
        LEADER_MOVE_ENDED,
        HALT,
        TRACE
    }

    /** Returns the type of this output. */
    Kind kind();

    /**
     * Sends a message once everything up to the token {@code after} is durable. A waiting message does not delay
     * messages that need not wait. If the connection closes, its waiting messages are dropped. {@link DurableSendQueue}
     * does all this.
     *
     * @param after 0 if the message need not wait
     */
    record Send(long to, PeerMessage message, long after) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.SEND;
        }
    }

    /** Storage queue: append an entry. */
    record Persist(LogEntry entry, long token) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.PERSIST;
        }
    }

    /** Storage queue: store both epochs. */
    record SetEpochs(long accepted, long current, long token) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.SET_EPOCHS;
        }
    }

    /**
     * Storage queue: store the ensemble to which this member belongs. This output has no token. Later operations in the
     * queue become durable after it.
     */
    record SaveEnsemble(EnsembleRecord ensemble) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.SAVE_ENSEMBLE;
        }
    }

    /**
     * Storage queue: delete all entries after {@code zxid}. If the tree contains some of them, the storage must rebuild
     * it before it reports the token. If it cannot, the storage has failed.
     */
    record Truncate(long zxid, long token) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.TRUNCATE;
        }
    }

    /**
     * Storage queue: make the received snapshot the state of this member, and then delete its old log. After a crash,
     * the member must find either the old state or the new one. The tree must be that of the snapshot before the
     * storage reports the token.
     */
    record InstallSnapshot(long zxid, long token) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.INSTALL_SNAPSHOT;
        }
    }

    /**
     * Reads data from storage for a learner, outside the core. {@link ZabInput.SyncDone} reports the end. Until then,
     * the core sends nothing else to this learner. The driver stops if the connection closes.
     *
     * <ul>
     *   <li>{@link SyncPlan.Source#LOG}: the driver sends the entries after {@link SyncPlan#from()} and up to
     *       {@code upTo}, each as PROPOSAL and COMMIT.
     *   <li>{@link SyncPlan.Source#SNAPSHOT}: the driver sends a SNAP, and then the present tree as a stream.
     * </ul>
     */
    record StartSync(long to, SyncPlan plan, long upTo) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.START_SYNC;
        }
    }

    /**
     * Apply an entry to the tree. Entries come in order, and they are committed. There is one exception: a new leader
     * applies its whole history if a learner needs a snapshot of its tree.
     */
    record Commit(LogEntry entry) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.COMMIT;
        }
    }

    /**
     * Open the quorum connection to this member. {@link ZabInput.PeerUp} or {@link ZabInput.PeerDown} reports the
     * result.
     */
    record Connect(long to) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.CONNECT;
        }
    }

    /**
     * Close the quorum connection to this member, or cancel the attempt to open it. The driver reports nothing more
     * about it.
     */
    record Disconnect(long peer, TransitionReason reason) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.DISCONNECT;
        }
    }

    /**
     * The role or the phase of this member has changed. It serves only in phase {@link ZabPhase#BROADCAST}. If a
     * request from an earlier time has no reply yet, its outcome is unknown.
     *
     * @param leader the leader, or this member itself, or {@link #NO_LEADER}
     * @param epoch of the leader, 0 while unknown
     */
    record RoleChanged(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason)
            implements ZabOutput {
        /** The value of {@code leader} while this member looks for one. */
        public static final long NO_LEADER = -1;

        @Override
        public Kind kind() {
            return Kind.ROLE_CHANGED;
        }
    }

    /**
     * The configuration has changed. The driver connects to its members, and stores it for the next start. This output
     * comes before the output that writes the configuration's entry to the disk, and before the one that applies it.
     *
     * @param active the one in force
     * @param pending a later one that is proposed, null if there is none
     */
    record Configure(EnsembleConfig active, @Nullable EnsembleConfig pending) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.CONFIGURE;
        }
    }

    /**
     * A message for the server: a request, the revalidation of a session, the reply to it, or the sessions in a
     * {@link PeerMessage.Pong}.
     */
    record Received(long from, PeerMessage message) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.RECEIVED;
        }
    }

    /** Answer a {@code sync}: this member has applied everything that was committed before it. */
    record Synced(PeerMessage.Request request, long zxid) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.SYNCED;
        }
    }

    /**
     * The leader has moved the leadership to another member, or could not.
     *
     * @param problem why the member has not taken over; null if it has
     */
    record LeaderMoveEnded(long to, @Nullable String problem) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.LEADER_MOVE_ENDED;
        }
    }

    /** Stop the process. Later inputs have no effect. */
    record Halt(TransitionReason reason, String detail) implements ZabOutput {
        @Override
        public Kind kind() {
            return Kind.HALT;
        }
    }

    /**
     * An event for the operator. Nothing depends on it.
     *
     * @param severity how much it matters
     */
    record Trace(Severity severity, String event) implements ZabOutput {
        /** How much an event matters to an operator. */
        public enum Severity {
            INFO,
            /** Something is unusual, but the operator may intend it. */
            WARN,
            /** The operator must act. */
            ERROR
        }

        @Override
        public Kind kind() {
            return Kind.TRACE;
        }
    }
}
