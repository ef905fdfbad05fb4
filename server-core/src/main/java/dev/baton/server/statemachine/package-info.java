/**
 * The whole server: one {@link dev.baton.server.statemachine.Server} is a server without threads, clocks and I/O. Its
 * comment describes a turn of the driver.
 *
 * <p>The server never blocks and never reads a clock. It implements all protocol rules for sessions, order and
 * durability. The driver implements none of them.
 *
 * <p>A write passes through four stages:
 *
 * <ol>
 *   <li>The server prepares it and appends it to the log in the turn in which it arrives. A learner sends it to the
 *       leader instead, with {@code Proposer}.
 *   <li>It is durable ({@code Server.persisted}).
 *   <li>It is committed: a quorum has it. A standalone server is its own quorum.
 *   <li>The server applies it and replies, in the order of zxids.
 * </ol>
 *
 * <p>The server reads from the tree at once, unless earlier requests of the session still wait for their replies.
 *
 * <p>Sessions belong to the ensemble, and the tree contains them from their first transaction to their last. If so
 * configured, they begin as local sessions. Only {@code LocalSessions} and the session tracker of this server know
 * those.
 */
@NullMarked
package dev.baton.server.statemachine;

import org.jspecify.annotations.NullMarked;
