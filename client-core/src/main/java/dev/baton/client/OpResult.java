package dev.baton.client;

import dev.baton.data.Stat;

/** The result of one operation of a {@link Transaction}. */
public sealed interface OpResult {
    /** Returns the type of the operation. */
    Kind kind();

    /** The type of an operation. */
    enum Kind {
        CREATE,
        SET_DATA,
        DELETE,
        CHECK
    }

    /** The result of a create. */
    record Create(CreateResult created) implements OpResult {
        @Override
        public Kind kind() {
            return Kind.CREATE;
        }
    }

    /** The result of a setData, with the znode's new stat. */
    record SetData(Stat stat) implements OpResult {
        @Override
        public Kind kind() {
            return Kind.SET_DATA;
        }
    }

    /** The result of a delete. */
    record Delete() implements OpResult {
        @Override
        public Kind kind() {
            return Kind.DELETE;
        }
    }

    /** The result of a check: the znode existed and had the expected version. */
    record Check() implements OpResult {
        @Override
        public Kind kind() {
            return Kind.CHECK;
        }
    }
}
