package dev.baton.integration.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.ServerUnderTest;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Faults of one member of an ensemble, while a client writes. All members serve before and after each fault.
 *
 * <p>A fault ends only after the ensemble has acknowledged writes that began during the fault. This proves that a
 * majority serves without the member.
 */
enum Fault {
    /** Gracefully stops and restarts each member in turn. */
    ROLLING_RESTART {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            for (int id = 1; id <= ensemble.size(); id++) {
                ensemble.member(id).stop();
                ledger.awaitProgress(PROOF);
                ensemble.restart(id);
                ledger.awaitProgress(PROOF);
            }
        }
    },
    /** SIGSTOP freezes the leader. By the time it resumes, the others have long since elected another leader. */
    PAUSED_LEADER {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            pause(ensemble, ledger, leader(ensemble));
        }
    },
    PAUSED_FOLLOWER {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            pause(ensemble, ledger, follower(ensemble));
        }
    },
    /** The leader receives nothing from the other members, while they still receive everything from it. */
    DEAF_LEADER {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            ensemble.links().holdInbound(leader(ensemble));
            healAfterProgress(ensemble, ledger);
        }
    },
    /** The other members receive nothing from the leader, while it still receives everything from them. */
    MUTE_LEADER {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            ensemble.links().holdOutbound(leader(ensemble));
            healAfterProgress(ensemble, ledger);
        }
    },
    ISOLATED_LEADER {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            ensemble.links().isolate(leader(ensemble));
            healAfterProgress(ensemble, ledger);
        }
    },
    DEAF_FOLLOWER {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            ensemble.links().holdInbound(follower(ensemble));
            healAfterProgress(ensemble, ledger);
        }
    },
    MUTE_FOLLOWER {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            ensemble.links().holdOutbound(follower(ensemble));
            healAfterProgress(ensemble, ledger);
        }
    },
    ISOLATED_FOLLOWER {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            ensemble.links().isolate(follower(ensemble));
            healAfterProgress(ensemble, ledger);
        }
    },
    /** The leader's disk is full, so it must stop leading. */
    LEADER_WITHOUT_DISK {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            runOutOfDisk(ensemble, ledger, leader(ensemble));
        }
    },
    FOLLOWER_WITHOUT_DISK {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            runOutOfDisk(ensemble, ledger, follower(ensemble));
        }
    },
    /** The newest log is damaged while the member is stopped. The member must not serve incomplete data. */
    SPOILED_LOG {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            int id = follower(ensemble);
            LogDamage damage = damage(ensemble, ledger, id);
            damage.flipInTheMiddle();
            ServerUnderTest member = ensemble.member(id);
            member.spawn();
            member.awaitEnd(LIMIT);
            assertThat(member.log()).contains(damage.fileName());
            ledger.awaitProgress(PROOF);
            ensemble.wipe(id);
            ensemble.restart(id);
        }
    },
    /**
     * The newest log is truncated mid-record, as after a crash. The member gets the missing transactions from the
     * leader.
     */
    TORN_LOG {
        @Override
        void strike(EnsembleUnderTest ensemble, Ledger ledger) {
            int id = follower(ensemble);
            damage(ensemble, ledger, id).tear();
            ensemble.restart(id);
        }
    };

    /**
     * The number of writes to wait for during a fault. It exceeds the number that can be in flight, so some of them
     * must have begun during the fault.
     */
    private static final int PROOF = 50;

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int SPOILED_LOG_BYTES_MIN = 8_192;
    private static final long DISK_BYTES = 32 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(Fault.class);

    abstract void strike(EnsembleUnderTest ensemble, Ledger ledger);

    private static int leader(EnsembleUnderTest ensemble) {
        return ensemble.leader().orElseThrow();
    }

    private static int follower(EnsembleUnderTest ensemble) {
        return ensemble.follower().orElseThrow();
    }

    private static void pause(EnsembleUnderTest ensemble, Ledger ledger, int id) {
        ensemble.freeze(id);
        ledger.awaitProgress(PROOF);
        ensemble.thaw(id);
    }

    private static void healAfterProgress(EnsembleUnderTest ensemble, Ledger ledger) {
        ledger.awaitProgress(PROOF);
        ensemble.links().heal();
    }

    private static void runOutOfDisk(EnsembleUnderTest ensemble, Ledger ledger, int id) {
        ServerUnderTest member = ensemble.member(id);
        if (!member.runOutOfDisk(DISK_BYTES)) {
            LOG.warn("not run: full disk on member {}: prlimit is missing or not permitted", id);
            return;
        }
        member.awaitEnd(LIMIT);
        ledger.awaitProgress(PROOF);
        ensemble.restart(id);
    }

    /** Waits until the newest log of a member has enough records, and kills the member. */
    private static LogDamage damage(EnsembleUnderTest ensemble, Ledger ledger, int id) {
        await("a log with enough records to corrupt")
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> LogDamage.in(ensemble.member(id)).usedBytes() > SPOILED_LOG_BYTES_MIN);
        ensemble.kill(id);
        ledger.awaitProgress(PROOF);
        return LogDamage.in(ensemble.member(id));
    }
}
