package dev.baton.simulation.client;

/**
 * The recipes that the simulated clients of a run can use. Each has its client program in {@code simulation.recipe}.
 */
public enum Recipe {
    MUTEX,
    READ_WRITE_LOCK,
    MULTI_LOCK,
    COHORT_LOCK,
    LIMITED_LOCK,
    SEMAPHORE,
    LEADER,
    BARRIER,
    DOUBLE_BARRIER,
    COUNTDOWN,
    COUNTER,
    SHARED_VALUE,
    IDS,
    SIMPLE_QUEUE,
    WORK_QUEUE,
    GROUP,
    PARTITIONER,
    SCHEDULER,
    DISCOVERY,
    CONFIG
}
