/**
 * The ZAB core: {@link dev.baton.server.zab.ZabMachine} is one member of an ensemble as a pure state machine. It has one
 * method for each event, and adds its work to a {@link dev.baton.server.zab.Ready}. It has no threads, clocks, sockets
 * or files. It treats a transaction as a zxid and opaque bytes. It decodes only reconfigurations.
 *
 * <p>{@link dev.baton.server.zab.ZabMachine} describes the phases and the caller's responsibilities.
 *
 * <p>Some steps must wait until something is durable, so that a crash cannot reverse their order. Either the message
 * waits for a token in {@code Ready}, or the storage thread keeps the order:
 *
 * <table>
 * <caption>What must be durable first, and what would happen otherwise</caption>
 * <tr><th>first durable</th><th>then</th><th>where</th><th>otherwise</th></tr>
 * <tr><td>the epoch, accepted by the leader itself</td><td>LEADERINFO</td><td>{@code EpochDiscovery.proposeEpoch}</td>
 *   <td>The leader crashes, wins again, and uses the same epoch for another history.</td></tr>
 * <tr><td>the accepted epoch</td><td>ACKEPOCH</td><td>{@code FollowingState.onLeaderInfo}</td>
 *   <td>The learner forgets its promise and follows an older leader, although a quorum counted on it.</td></tr>
 * <tr><td>everything logged so far</td><td>ACKEPOCH</td><td>the same, by the order of the queue</td>
 *   <td>The learner names a history that it does not have, and the leader does not send the missing part.</td></tr>
 * <tr><td>the leader's entries, or its snapshot</td><td>the current epoch</td>
 *   <td>{@code FollowingState.adoptHistory}</td>
 *   <td>The learner has a new epoch and a short history, and wins the next election with them.</td></tr>
 * <tr><td>entries and current epoch</td><td>the ACK of NEWLEADER</td><td>the same</td>
 *   <td>The leader serves a history that no quorum has.</td></tr>
 * <tr><td>the current epoch, on the leader itself</td><td>UPTODATE, and the first proposal</td>
 *   <td>{@code LeadingState.advance}</td>
 *   <td>The next election prefers a member that was not part of this epoch's quorum.</td></tr>
 * <tr><td>an entry</td><td>its ACK</td><td>{@code FollowingState.onPersisted}, {@code LeadingState.commit}</td>
 *   <td>A client gets a reply, and a quorum forgets the write.</td></tr>
 * <tr><td>an entry, on a quorum</td><td>applying it to the tree</td><td>{@code ReplicaLog.takeApplicable}</td>
 *   <td>A client reads a write that the next leader may not have.</td></tr>
 * <tr><td>the leader's whole history, in its tree</td><td>a snapshot for a learner</td>
 *   <td>{@code LearnerStream.startTransfer}</td>
 *   <td>The learner crashes after the snapshot and before the rest, and has lost what it acknowledged.</td></tr>
 * <tr><td>a truncation of the log</td><td>later entries</td>
 *   <td>{@code FollowingState.onTrunc}, by the order of the queue</td>
 *   <td>The log has a gap, or two histories.</td></tr>
 * </table>
 *
 * <p>These faults can happen around the core:
 *
 * <table>
 * <caption>Faults, how members detect them, and what follows</caption>
 * <tr><th>fault</th><th>detected by</th><th>then</th></tr>
 * <tr><td>The leader's process dies.</td><td>followers: the connection closes</td>
 *   <td>They start an election immediately. Baton members do not wait for the dead member.</td></tr>
 * <tr><td>The leader is paused, or the others cannot hear it.</td><td>followers: silence for leaderTimeout</td>
 *   <td>They elect another leader without waiting. The old leader finds no quorum for its proposals. It follows when
 *   the others hear it again.</td></tr>
 * <tr><td>The leader cannot hear the others.</td><td>the leader: silence of a quorum for syncLimit</td>
 *   <td>It steps down. It is not a candidate until it hears from a member, since it could win unknowingly.</td></tr>
 * <tr><td>A follower is lost, paused or cut off.</td><td>the leader: connection, silence, or no ACK for syncLimit</td>
 *   <td>The leader drops it and continues with the others. The follower returns by DIFF, TRUNC or SNAP.</td></tr>
 * <tr><td>A learner is slow.</td><td>the leader: the learner's cursor leaves the window</td>
 *   <td>The leader drops it. The learner synchronizes again.</td></tr>
 * <tr><td>Addresses of members change while a member is down.</td><td>the member: no reply at the old addresses</td>
 *   <td>A member that receives a connection also tries the address that the caller reports, and the one in a proposed
 *   configuration. Then the caller learns of the change.</td></tr>
 * <tr><td>A write or a sync fails.</td><td>the storage thread</td>
 *   <td>The process exits. It must not lead, follow or vote.</td></tr>
 * <tr><td>The log was damaged while the member was down.</td><td>its checksums, at startup</td>
 *   <td>The member refuses to start. It only truncates a torn last record, which the leader sends again.</td></tr>
 * </table>
 *
 * <p>In the module {@code integration-tests}, {@code ProcessFaultsIT}, {@code LeaderKillsIT} and {@code SessionFailoverIT}
 * test these faults with real processes. In the module {@code simulation}, {@code SimulationTest} tests them in
 * random schedules.
 *
 * <p>The packages below do not depend on this one, except {@code wire}:
 *
 * <ul>
 *   <li>{@code log}: what the member knows of its history.
 *   <li>{@code identity}: the ensemble to which the history belongs.
 *   <li>{@code election}: the choice of a leader.
 *   <li>{@code discovery}: the agreement on an epoch.
 *   <li>{@code sync}: how a learner gets the leader's history.
 *   <li>{@code broadcast}: proposals, acknowledgments and commits.
 *   <li>{@code wire}: the encoding of messages.
 * </ul>
 */
@NullMarked
package dev.baton.server.zab;

import org.jspecify.annotations.NullMarked;
