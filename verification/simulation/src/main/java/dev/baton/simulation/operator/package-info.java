/**
 * The operator of the ensemble, who changes its members while clients write and faults occur. A
 * {@link dev.baton.simulation.operator.MemberPlan} contains the lists of members, and
 * {@link dev.baton.simulation.operator.Operator} carries it out as the documentation describes it.
 */
@NullMarked
package dev.baton.simulation.operator;

import org.jspecify.annotations.NullMarked;
