/**
 * The complete server: {@link dev.baton.server.statemachine.Server} is a state machine without threads, clocks or I/O.
 * Its documentation describes a turn of the driver.
 *
 * <p>The server never blocks and never reads a clock. It implements all the protocol rules for sessions, ordering and
 * durability, and the driver implements none of them.
 *
 * <p>This package decides. What only operators need is in {@link dev.baton.server.monitoring}, and
 * {@link dev.baton.server.statemachine.ServerView} answers their queries.
 *
 * <p>A write passes through four stages:
 *
 * <ol>
 *   <li>The server prepares it and appends it to the log in the turn in which it arrives. On a learner,
 *       {@code Proposer} forwards it to the leader instead.
 *   <li>It becomes durable ({@code Server.persisted}).
 *   <li>It is committed once a quorum has it. A standalone server is its own quorum.
 *   <li>The server applies it and replies, in zxid order.
 * </ol>
 *
 * <p>A read is answered from the tree immediately, unless earlier requests of the session are still unanswered.
 *
 * <p>Sessions belong to the ensemble, and are stored in the tree from their first transaction to their last. They can
 * be configured to start as local sessions, which only {@code LocalSessions} and this server's session tracker know.
 */
@NullMarked
package dev.baton.server.statemachine;

import org.jspecify.annotations.NullMarked;
