/**
 * The rules that must hold after every step. {@link dev.baton.simulation.check.HistoryChecker} observes the members and
 * records the committed history. {@link dev.baton.simulation.check.ClientChecker} compares it with the replies that
 * clients received. {@link dev.baton.simulation.check.Linearizability} uses neither and looks only at requests and
 * replies. A broken rule throws a {@link dev.baton.simulation.context.ViolationError} that names the rule.
 */
@NullMarked
package dev.baton.simulation.check;

import org.jspecify.annotations.NullMarked;
