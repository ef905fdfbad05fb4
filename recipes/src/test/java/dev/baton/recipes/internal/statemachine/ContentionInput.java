package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.util.List;

/** A call to a {@link ContentionMachine}, represented as a value so that tests can delay, repeat and compare it. */
sealed interface ContentionInput {
    void applyTo(ContentionMachine machine);

    /** The events that originate in the client itself. */
    sealed interface OfSession extends ContentionInput {}

    record Start() implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.start();
        }
    }

    record SessionUp(long sessionId) implements OfSession {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.sessionUp(sessionId);
        }
    }

    record SessionDown() implements OfSession {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.sessionDown();
        }
    }

    record SessionLost(long sessionId) implements OfSession {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.sessionLost(sessionId);
        }
    }

    record ClientClosed() implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.clientClosed();
        }
    }

    record Created(int ticket, String name, long czxid, long owner) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.created(ticket, name, czxid, owner);
        }
    }

    record ParentsCreated(int ticket) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.done(ticket);
        }
    }

    record Listed(int ticket, List<String> names) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.listed(ticket, names);
        }
    }

    record NodeSeen(int ticket, long czxid, long owner, boolean revoked) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.nodeSeen(ticket, czxid, owner, revoked);
        }

        NodeSeen(int ticket, long czxid, long owner) {
            this(ticket, czxid, owner, false);
        }
    }

    record NodeMissing(int ticket) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.nodeGone(ticket);
        }
    }

    record NodeChanged(int ticket) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.changed(ticket);
        }
    }

    record NodeDeleted(int ticket) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.nodeGone(ticket);
        }
    }

    record ChildrenChanged(int ticket) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.changed(ticket);
        }
    }

    record Removed(int ticket) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.done(ticket);
        }
    }

    record Failed(int ticket, NodeFailure failure) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.failed(ticket, failure);
        }
    }

    record PauseOver(int ticket) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.backoffElapsed(ticket);
        }
    }

    record LeaseExpiring() implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.leaseExpiring();
        }
    }

    record RuleChanged() implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.ruleChanged();
        }
    }

    record OwnWatchDue() implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.ownWatchDue();
        }
    }

    record Abandon(NotAdmittedReason reason) implements ContentionInput {
        @Override
        public void applyTo(ContentionMachine machine) {
            machine.abandon(reason);
        }
    }
}
