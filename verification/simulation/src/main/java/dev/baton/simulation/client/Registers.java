package dev.baton.simulation.client;

import dev.baton.simulation.check.Linearizability;
import dev.baton.simulation.check.Linearizability.Action;
import dev.baton.simulation.check.Linearizability.Operation;
import dev.baton.simulation.check.Linearizability.Outcome;
import dev.baton.simulation.check.Searches;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Registers shared by several clients, with the history of their operations. Each register is used only for a while.
 */
final class Registers {
    private static final int COUNT = 3;

    /** One register. */
    static final class Register {
        final String path;
        private final List<@Nullable Operation> operations = new ArrayList<>();
        private int begun;

        Register(String path) {
            this.path = path;
        }

        /**
         * Returns whether there is room for one more operation, and reserves it. The caller must then begin the
         * operation.
         */
        boolean reserve() {
            if (begun >= Linearizability.OPERATIONS_MAX) {
                return false;
            }
            begun++;
            return true;
        }

        /** Begins a write, which may take effect from now on. Returns its index for {@link #end}. */
        int begin(long called, Action action, long value, int version) {
            operations.add(new Operation(called, Long.MAX_VALUE, action, value, version));
            return operations.size() - 1;
        }

        /** Records the reply to a write: it took effect, or it did not. */
        void end(int index, long answered, boolean done) {
            Operation begunWrite = operations.get(index);
            operations.set(
                    index,
                    done && begunWrite != null
                            ? new Operation(
                                    begunWrite.called(),
                                    answered,
                                    begunWrite.action(),
                                    begunWrite.value(),
                                    begunWrite.version())
                            : null);
        }

        /** Records a completed operation that did not change the register. */
        void record(long called, long answered, Action action, long value, int version) {
            operations.add(new Operation(called, answered, action, value, version));
        }

        private List<Operation> known() {
            return operations.stream().filter(Objects::nonNull).toList();
        }
    }

    private final List<Register> current = new ArrayList<>();
    private final List<Register> all = new ArrayList<>();

    Registers() {
        for (int i = 0; i < COUNT; i++) {
            current.add(make());
        }
    }

    private Register make() {
        Register register = new Register("/r/k" + all.size());
        all.add(register);
        return register;
    }

    /** Returns a register whose history has room for one more operation. */
    Register next(SeededRandom random) {
        int index = random.nextInt(COUNT);
        if (!current.get(index).reserve()) {
            current.set(index, make());
            current.get(index).reserve();
        }
        return current.get(index);
    }

    /** Checks that the history of each register is linearizable. */
    Searches finish() {
        Searches searches = Searches.NONE;
        for (Register register : all) {
            Outcome outcome = Linearizability.check(register.known());
            ViolationError.unless(
                    outcome != Outcome.NOT_LINEARIZABLE,
                    "LIN",
                    "the history of %s is not linearizable: %s",
                    register.path,
                    register.known());
            searches = searches.plus(outcome);
        }
        return searches;
    }
}
