/**
 * Runs unchanged recipes in a simulated process. Recipes ask the JDK for the time, for random numbers, for timers and
 * sometimes for a thread. {@link dev.baton.simulation.instrument.InstrumentingClassLoader} loads the classes of the
 * recipes and of the client's API. It redirects these calls, and no others, to
 * {@link dev.baton.simulation.instrument.SimulatedJdk}. {@link dev.baton.simulation.instrument.SimDriver} replaces the
 * session driver of the client. Everything else is the code that users run.
 *
 * <p>The callbacks, timers and background tasks of a recipe run one after the other here, each after a delay that
 * depends on the seed. So the simulation explores different orders, but no races between threads.
 */
@NullMarked
package dev.baton.simulation.instrument;

import org.jspecify.annotations.NullMarked;
