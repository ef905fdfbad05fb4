package dev.baton.recipes.internal.statemachine;

/** A report of a {@link NodeMachine} to its recipe. */
public sealed interface NodeNotice {
    /** Returns the kind of this notice. */
    Kind kind();

    /** The kinds of notices. */
    enum Kind {
        OPENED,
        SHUT,
        REFUSED,
        SETTLED,
        UNKNOWN,
        GAVE_UP
    }

    /** From a {@link NodeConditionMachine}, once: the snapshot meets the condition. */
    record ConditionMet(NodeSnapshot snapshot) implements NodeNotice {
        @Override
        public Kind kind() {
            return Kind.OPENED;
        }
    }

    /** From a {@link NodeConditionMachine}, after each read: the snapshot does not meet the condition. */
    record ConditionNotMet(NodeSnapshot snapshot) implements NodeNotice {
        @Override
        public Kind kind() {
            return Kind.SHUT;
        }
    }

    /**
     * From a continuous {@link NodeConditionMachine}: the server refuses to show the znode. The machine tries again
     * from time to time. It reports this once until it can read the znode again.
     */
    record Refused() implements NodeNotice {
        @Override
        public Kind kind() {
            return Kind.REFUSED;
        }
    }

    /** From a {@link CasLoop}, once: the change is complete. Both states are the same if no write was necessary. */
    record Settled(NodeSnapshot before, NodeSnapshot after, boolean written) implements NodeNotice {
        @Override
        public Kind kind() {
            return Kind.SETTLED;
        }
    }

    /**
     * From a {@link CasLoop}, once: a reply was lost, and another client has changed the znode since. So the outcome is
     * unknown.
     */
    record Unknown(NodeSnapshot seen) implements NodeNotice {
        @Override
        public Kind kind() {
            return Kind.UNKNOWN;
        }
    }

    /** The machine ends without a result. Once. */
    record GaveUp(Quit reason) implements NodeNotice {
        @Override
        public Kind kind() {
            return Kind.GAVE_UP;
        }
    }

    /** The reason why a machine gives up. */
    enum Quit {
        STOPPED,
        CLIENT_CLOSED,
        REFUSED
    }
}
