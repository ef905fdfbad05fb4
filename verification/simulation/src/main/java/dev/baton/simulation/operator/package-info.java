/**
 * The simulated operator, who changes the ensemble's membership while clients write and faults occur. A
 * {@link dev.baton.simulation.operator.MemberPlan} holds the sequence of memberships, and
 * {@link dev.baton.simulation.operator.Operator} carries it out by following the documented procedures.
 */
@NullMarked
package dev.baton.simulation.operator;

import org.jspecify.annotations.NullMarked;
