package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.util.ArrayList;
import java.util.List;

/** A call to {@link ContentionCommands}, represented as a value so that tests can delay and compare it. */
sealed interface ContentionOutput {
    record CreateNode(int ticket, String prefix, String replaced) implements ContentionOutput {}

    record CreateParents(int ticket) implements ContentionOutput {}

    record ListChildren(int ticket, boolean sync) implements ContentionOutput {}

    record WatchNode(int ticket, String name, boolean sync) implements ContentionOutput {}

    record WatchChildren(int ticket) implements ContentionOutput {}

    record RemoveNode(int ticket, String name) implements ContentionOutput {}

    record Pause(int ticket, int attempt) implements ContentionOutput {}

    record Admitted(String name, long czxid, long owner) implements ContentionOutput {}

    record HoldSuspended() implements ContentionOutput {}

    record HoldResumed() implements ContentionOutput {}

    record HoldLost(LostReason reason) implements ContentionOutput {}

    record RevocationRequested() implements ContentionOutput {}

    record GaveUp(NotAdmittedReason reason) implements ContentionOutput {}

    record Finished() implements ContentionOutput {}

    /** Records the commands that state machines issue. */
    final class Recorder implements ContentionCommands {
        boolean crowded;
        boolean leaseSufficient = true;
        private List<ContentionOutput> calls = new ArrayList<>();

        /**
         * Passes an input to a state machine that uses this recorder, and returns the commands that it issues in
         * response.
         */
        List<ContentionOutput> tell(ContentionMachine machine, ContentionInput input) {
            calls = new ArrayList<>();
            input.applyTo(machine);
            return calls;
        }

        @Override
        public void create(int ticket, String prefix, String replaced) {
            calls.add(new CreateNode(ticket, prefix, replaced));
        }

        @Override
        public void createParents(int ticket) {
            calls.add(new CreateParents(ticket));
        }

        @Override
        public void joined(String name) {}

        @Override
        public boolean isCrowded() {
            return crowded;
        }

        @Override
        public boolean hasSufficientLease(long session) {
            return leaseSufficient;
        }

        @Override
        public void list(int ticket, boolean sync) {
            calls.add(new ListChildren(ticket, sync));
        }

        @Override
        public void watchNode(int ticket, String name, boolean sync) {
            calls.add(new WatchNode(ticket, name, sync));
        }

        @Override
        public void watchChildren(int ticket) {
            calls.add(new WatchChildren(ticket));
        }

        @Override
        public void delete(int ticket, String name) {
            calls.add(new RemoveNode(ticket, name));
        }

        @Override
        public void pause(int ticket, int attempt) {
            calls.add(new Pause(ticket, attempt));
        }

        @Override
        public void admitted(String name, long czxid, long owner) {
            calls.add(new Admitted(name, czxid, owner));
        }

        @Override
        public void suspended() {
            calls.add(new HoldSuspended());
        }

        @Override
        public void resumed() {
            calls.add(new HoldResumed());
        }

        @Override
        public void lost(LostReason reason) {
            calls.add(new HoldLost(reason));
        }

        @Override
        public void revocationRequested() {
            calls.add(new RevocationRequested());
        }

        @Override
        public void gaveUp(NotAdmittedReason reason) {
            calls.add(new GaveUp(reason));
        }

        @Override
        public void finished() {
            calls.add(new Finished());
        }
    }
}
