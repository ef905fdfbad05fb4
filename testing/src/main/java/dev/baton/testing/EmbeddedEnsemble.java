package dev.baton.testing;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * An embedded ensemble of Baton servers for tests. It elects a leader and serves clients as long as a majority of its
 * members is running. This class is thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedEnsemble servers = EmbeddedEnsemble.start(3);
 *         BatonClient client = BatonClient.connect(servers.connectString())) {
 *     servers.leader().kill();
 *     client.create("/still-there", null);
 * }
 * }</pre>
 */
public final class EmbeddedEnsemble implements TestEnsemble {
    static final int MEMBERS_MAX = 9;

    private static final Duration SERVING_LIMIT = Duration.ofSeconds(60);

    private final InProcessEnsemble ensemble;
    private final List<EnsembleMember> members;

    private EmbeddedEnsemble(InProcessEnsemble ensemble) {
        this.ensemble = ensemble;
        this.members = ensemble.ids().stream().map(EnsembleMember::new).toList();
    }

    /**
     * Starts voting members, numbered from 1, and waits until all of them are serving clients.
     *
     * @param memberCount the number of members, from 1 to 9
     * @throws IllegalStateException if they are not serving within one minute
     */
    public static EmbeddedEnsemble start(int memberCount) {
        return start(memberCount, options -> options);
    }

    /**
     * Starts voting members with custom options and waits until all of them are serving clients.
     *
     * @param memberCount the number of members, from 1 to 9
     * @param change customizes each member's options. The ensemble sets the directories, ports and member list itself.
     * @throws IllegalStateException if they are not serving within one minute
     */
    public static EmbeddedEnsemble start(int memberCount, UnaryOperator<ServerOptions> change) {
        if (memberCount < 1 || memberCount > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "memberCount is " + memberCount + "; it must be between 1 and " + MEMBERS_MAX);
        }
        EmbeddedLog.keep();
        ClientPause.prepare();
        int sessionMillisMax = (int) EmbeddedBaton.SESSION_TIMEOUT_MAX.toMillis();
        return new EmbeddedEnsemble(InProcessEnsemble.start(
                memberCount,
                0,
                options -> change.apply(options.with(OptionTable.MAX_SESSION_TIMEOUT, sessionMillisMax))));
    }

    @Override
    public String connectString() {
        return ensemble.connectString();
    }

    @Override
    public List<? extends TestMember> members() {
        return members;
    }

    /**
     * Returns the current leader.
     *
     * @throws IllegalStateException if there is currently no leader
     */
    @Override
    public TestMember leader() {
        long id =
                ensemble.leader().orElseThrow(() -> new IllegalStateException("the ensemble currently has no leader"));
        return member(Math.toIntExact(id));
    }

    /**
     * Waits until all running members are serving clients under the same leader.
     *
     * @throws IllegalStateException if that takes longer than one minute, or if the thread is interrupted
     */
    @Override
    public void awaitServing() {
        ensemble.awaitServing(SERVING_LIMIT);
    }

    @Override
    public void heal() {
        ensemble.heal();
    }

    @Override
    public boolean expireSession(long sessionId) {
        long leader =
                ensemble.leader().orElseThrow(() -> new IllegalStateException("the ensemble currently has no leader"));
        return ensemble.member(leader).expireSession(sessionId);
    }

    /** Returns the underlying ensemble, which can also isolate a member in one direction and compare data trees. */
    @CheckReturnValue
    public InProcessEnsemble ensemble() {
        return ensemble;
    }

    @Override
    public void close() {
        ensemble.close();
    }

    private boolean hasMajority() {
        long running = members.stream()
                .filter(member ->
                        member.isRunning() && !ensemble.faults(member.id()).isPaused())
                .count();
        return 2 * running > members.size();
    }

    @Override
    public String toString() {
        return "EmbeddedEnsemble[" + connectString() + "]";
    }

    private final class EnsembleMember extends EmbeddedMember {
        private final long id;

        EnsembleMember(long id) {
            this.id = id;
        }

        @Override
        public int id() {
            return Math.toIntExact(id);
        }

        @Override
        public String connectString() {
            return ensemble.connectString(id);
        }

        @Override
        public boolean isRunning() {
            return ensemble.isRunning(id);
        }

        @Override
        ServerFaults faults() {
            return ensemble.faults(id);
        }

        @Override
        ServerOptions options() {
            return ensemble.options(id);
        }

        @Override
        public void isolateFromMembers() {
            ensemble.isolate(id);
        }

        @Override
        public void stop() {
            if (isRunning()) {
                ensemble.stop(id);
            }
        }

        @Override
        public void kill() {
            if (isRunning()) {
                ensemble.kill(id);
            }
        }

        @Override
        public void restart() {
            ensemble.restart(id);
            if (hasMajority()) {
                awaitServing();
            }
        }

        @Override
        public String toString() {
            return "member " + id + " of " + EmbeddedEnsemble.this;
        }
    }
}
