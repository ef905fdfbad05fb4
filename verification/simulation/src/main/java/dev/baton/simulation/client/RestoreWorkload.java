package dev.baton.simulation.client;

import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.SeededRandom;
import java.util.List;

/** Client programs that keep running while the history of their ensemble is replaced. */
public interface RestoreWorkload {
    /** Returns the program for a process that starts. */
    Program join(SimClient client, SeededRandom random);

    /** Sets the checker that holds the ensemble's committed history from now on. */
    void follow(HistoryChecker history);

    /** Starts or stops the writes of all programs. */
    void setWriting(boolean writing);

    /** Throws the first violation that a program has found. */
    void check();

    /** Describes each cache or view that differs from the committed data. */
    List<String> staleCopies();
}
