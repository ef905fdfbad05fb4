package dev.baton.simulation.instrument;

import dev.baton.client.session.SessionConfig;
import dev.baton.simulation.client.SimClient;
import java.util.List;

/** The environment in which recipes run: their client process, and the threads for their work. */
public interface HostEnvironment {
    /** Returns the simulated process in which a new client runs, starting it if necessary. */
    SimClient connect(SessionConfig config);

    /** Runs an action after a delay. The action may block. */
    void after(long nanos, Runnable action);

    /** Creates a thread for a leader task or a queue consumer, without starting it. */
    default Thread newThread(String name, Runnable work) {
        throw new UnsupportedOperationException("only a hosted test can start the thread " + name);
    }

    /** Returns the possible mean delays of a client's callback thread. Each client draws one of them. */
    List<Long> callbackDelays(SimClient client);

    /** Runs a callback on the callback thread of a client. */
    void callback(SimClient client, Runnable callback);

    /** Runs a callback on the event loop of a client, where nothing may block. */
    void onLoop(SimClient client, Runnable callback);

    /** Submits a task to a client's event loop. Tasks run in the order in which they were submitted. */
    void toLoop(SimClient client, Runnable order);

    /** Handles an exception from a listener. The client must still call its other listeners. */
    void listenerFailed(RuntimeException error);

    /** Returns whether the caller is the client's callback thread. */
    boolean isCallback(SimClient client);

    /** Returns whether the caller stands in for the event loops, on which the replies arrive. */
    boolean isEventLoop();
}
