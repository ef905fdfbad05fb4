/** Example tests that {@link dev.baton.simulation.hosted.TestHostTest} runs in a simulated ensemble. */
package dev.baton.simulation.examples;
