package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.LoopDisk;
import dev.baton.testing.harness.ServerLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long writes stall when the leader of three processes has a fault. Each member has its own disk, which
 * requires root privileges; without them the test is skipped.
 *
 * <p>{@code -Dbaton.leader.faults=KILL,FULL_DISK} selects faults. The test belongs to the long runs, because a
 * saturated machine cannot tell a fast failover from a slow one.
 */
@ExtendWith(ServerLogs.class)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
@Tag("extended")
class LeaderFaultsIT {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderFaultsIT.class);
    private static final int MEMBERS = 3;
    private static final int DISK_MEGABYTES = 400;
    private static final int IN_FLIGHT = 32;

    /**
     * The number of writes to wait for during a fault. It exceeds the number that can be in flight, so some of them
     * must have begun during the fault.
     */
    private static final int PROOF = 500;

    /** A number of writes that a leader with a hung disk can reach only by committing without its own disk. */
    private static final int BACKLOG = 5_000;

    /**
     * The snapCount setting. It is small enough that most faults involve a new log file, but large enough that
     * snapshots do not fill the disks.
     */
    private static final int SNAP_COUNT = 1_000;

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The syncLimit, in ticks of two seconds, as in Apache ZooKeeper's sample configuration. */
    private static final int SYNC_LIMIT = 5;

    /**
     * The longest acceptable write outage. The expected outage is two seconds plus an election. The limit is below
     * syncLimit, so that a leader that is replaced only after that timeout fails the test.
     */
    private static final Duration GAP_MAX = Duration.ofSeconds(2L * (SYNC_LIMIT - 1));

    private final List<LoopDisk> disks = new ArrayList<>();

    private enum LeaderFault {
        KILL {
            @Override
            void strike(EnsembleUnderTest ensemble, int leader, LoopDisk disk, Ledger ledger) {
                ensemble.kill(leader);
                ledger.awaitProgress(PROOF);
            }
        },
        FROZEN_DISK {
            @Override
            void strike(EnsembleUnderTest ensemble, int leader, LoopDisk disk, Ledger ledger) {
                disk.freeze();
                try {
                    ledger.awaitProgress(BACKLOG);
                    await("another leader")
                            .atMost(LIMIT)
                            .until(() -> ensemble.leader().orElse(leader) != leader);
                    ledger.awaitProgress(PROOF);
                } finally {
                    disk.thaw();
                }
                ensemble.awaitServing();
            }
        },
        FULL_DISK {
            @Override
            void strike(EnsembleUnderTest ensemble, int leader, LoopDisk disk, Ledger ledger) {
                disk.fill();
                ledger.awaitProgress(PROOF);
                ensemble.member(leader).awaitEnd(LIMIT);
                ledger.awaitProgress(PROOF);
                disk.free();
            }
        },
        NO_DESCRIPTORS {
            @Override
            void strike(EnsembleUnderTest ensemble, int leader, LoopDisk disk, Ledger ledger) {
                assertThat(ensemble.member(leader).runOutOfDescriptors()).isTrue();
                ledger.awaitProgress(2 * SNAP_COUNT);
            }
        },
        /** All resolvers hang and then the leader dies, so the others have to find each other without a resolver. */
        SILENT_RESOLVERS {
            @Override
            void strike(EnsembleUnderTest ensemble, int leader, LoopDisk disk, Ledger ledger) {
                ensemble.names().hang();
                ledger.awaitProgress(PROOF);
                ensemble.kill(leader);
                ledger.awaitProgress(PROOF);
                ensemble.names().answer();
            }
        };

        abstract void strike(EnsembleUnderTest ensemble, int leader, LoopDisk disk, Ledger ledger);
    }

    @AfterEach
    void unmount() {
        disks.forEach(LoopDisk::close);
    }

    @Test
    void writesGoOnWhateverHappensToTheLeader() {
        for (int i = 0; i < MEMBERS; i++) {
            LoopDisk.mount(DISK_MEGABYTES).ifPresent(disks::add);
        }
        assumeTrue(disks.size() == MEMBERS, "this machine does not permit mounting a file system");
        Iterator<LoopDisk> next = disks.iterator();
        Map<LeaderFault, Long> gapMillis = new EnumMap<>(LeaderFault.class);
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.named(
                Collections.nCopies(MEMBERS, BATON),
                settings -> settings.withDataDir(next.next().directory().resolve("data"))
                        .withConfig("tickTime", "2000")
                        .withConfig("initLimit", "10")
                        .withConfig("syncLimit", String.valueOf(SYNC_LIMIT))
                        .withConfig("snapCount", String.valueOf(SNAP_COUNT))
                        // Disables the JVM's address cache, as if the last lookup had been long ago.
                        .withProperty("sun.net.inetaddr.ttl", "0"))) {
            ensemble.start();
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1, IN_FLIGHT)) {
                for (LeaderFault fault : faults()) {
                    ledger.awaitProgress(PROOF);
                    int leader = ensemble.leader().orElseThrow();
                    ledger.takeLongestGap();
                    fault.strike(ensemble, leader, disks.get(leader - 1), ledger);
                    gapMillis.put(fault, ledger.takeLongestGap().toMillis());
                    LOG.warn("fault={} longestWriteGapMillis={}", fault, gapMillis.get(fault));
                    recover(ensemble, leader);
                }
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            assertThat(EnsembleChecks.equalTrees(ensemble)).isGreaterThan(PROOF);
        }
        LOG.warn("longest write gap for each fault of the leader in milliseconds: {}", gapMillis);
        assertThat(gapMillis)
                .allSatisfy(
                        (fault, millis) -> assertThat(Duration.ofMillis(millis)).isLessThan(GAP_MAX));
    }

    private static List<LeaderFault> faults() {
        String chosen = System.getProperty("baton.leader.faults");
        return chosen == null
                ? List.of(LeaderFault.values())
                : Arrays.stream(chosen.split(",")).map(LeaderFault::valueOf).toList();
    }

    /** Replaces a member's process. After some faults it is still running, but exits a moment later. */
    private static void recover(EnsembleUnderTest ensemble, int id) {
        ensemble.kill(id);
        ensemble.restart(id);
    }
}
