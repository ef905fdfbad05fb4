package dev.baton.recipes.config;

import java.util.List;

/** Adds each command of a {@link RolloutMachine} to a list. */
record RolloutRecorder(List<Act> acts) implements RolloutMachine.Commands {
    enum Act {
        STAGE,
        SOAK,
        PROMOTE,
        ROLL_BACK
    }

    @Override
    public void stage(int step) {
        acts.add(Act.STAGE);
    }

    @Override
    public void soak(int ticket) {
        acts.add(Act.SOAK);
    }

    @Override
    public void promote() {
        acts.add(Act.PROMOTE);
    }

    @Override
    public void rollBack() {
        acts.add(Act.ROLL_BACK);
    }
}
