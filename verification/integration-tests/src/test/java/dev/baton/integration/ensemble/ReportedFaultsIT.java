package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.KeyStores;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.LoopDisk;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Injects faults into an ensemble of processes, one after another, and checks that the responsible member logs each
 * one. Disk faults require root privileges.
 *
 * <p>{@code -Dbaton.idle.seconds=600} observes an idle ensemble for 10 minutes.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class ReportedFaultsIT {
    private static final Logger LOG = LoggerFactory.getLogger(ReportedFaultsIT.class);
    private static final Duration IDLE = Duration.ofSeconds(Integer.getInteger("baton.idle.seconds", 2));

    /** MemberMonitorTest checks the goal of 2 seconds in virtual time. Here a busy machine may delay each process. */
    private static final Duration REPORT_MAX = Duration.ofSeconds(30);

    private static final int DISK_MEGABYTES = 64;

    /** The member into which most of the faults are injected. With equal data it never wins an election. */
    private static final int VICTIM = 1;

    private static final int OTHER = 2;
    private static final int LEADER = 3;

    private static final Runnable NOTHING = () -> {};

    private enum ReportedFault {
        BLACK_HOLE(LEADER, "WARN .*member lost member=1 address=\\S+ reason=no-answer quorum=2/3 spare=0") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                ensemble.links().isolate(VICTIM);
                return ReportedFaultsIT.NOTHING;
            }
        },
        END_OF_THE_BLACK_HOLE(LEADER, "INFO .*member returned member=1 .*quorum=3/3 spare=1") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                ensemble.links().heal();
                return ReportedFaultsIT.NOTHING;
            }
        },
        DUPLICATE_NUMBER(LEADER, "ERROR .*two servers have the same ID, check their myid files member=1") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                ServerUnderTest duplicate = ensemble.duplicateOf(VICTIM);
                duplicate.spawn();
                return duplicate::close;
            }
        },
        SILENT_DISK(VICTIM, "WARN .*the transaction log disk is not responding") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                disk.freeze();
                write(ensemble, "/silent");
                return ReportedFaultsIT.NOTHING;
            }
        },
        SLOW_SYNC(VICTIM, "WARN .*slow sync millis=\\d{4,} dir=\\S+ count=1") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                disk.thaw();
                return ReportedFaultsIT.NOTHING;
            }
        },
        FULL_DISK(VICTIM, "WARN .*disk free=[0-9]% dir=\\S+ full-in=") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                disk.fill();
                write(ensemble, "/full");
                return disk::free;
            }
        },
        NO_DESCRIPTORS(OTHER, "WARN .*out of file descriptors") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                assertThat(ensemble.member(OTHER).runOutOfDescriptors()).isTrue();
                // Open several connections, because the server may close a few files meanwhile and so still have a
                // descriptor for one of them.
                List<Socket> refused = new ArrayList<>();
                try {
                    for (int i = 0; i < CONNECTIONS; i++) {
                        refused.add(
                                new Socket("127.0.0.1", ensemble.member(OTHER).port()));
                    }
                } catch (IOException e) {
                    throw new AssertionError("the kernel accepts the connections", e);
                }
                return () -> refused.forEach(ReportedFaultsIT::close);
            }
        },
        KILLED_MEMBER(LEADER, "WARN .*member lost member=2 address=\\S+ reason=\\S+ quorum=\\d/3") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                ensemble.kill(OTHER);
                return ReportedFaultsIT.NOTHING;
            }
        },
        LOST_QUORUM(LEADER, "ERROR .*no quorum reachable=\\[] unreachable=\\[1 .*, 2 .*] clients=disconnected") {
            @Override
            Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk) {
                ensemble.kill(VICTIM);
                return ReportedFaultsIT.NOTHING;
            }
        };

        private static final int CONNECTIONS = 20;

        private final int reporter;
        private final Pattern line;

        ReportedFault(int reporter, String line) {
            this.reporter = reporter;
            this.line = Pattern.compile(line);
        }

        /** Injects the fault, and returns the action that heals it once it has been reported. */
        abstract Runnable strike(EnsembleUnderTest ensemble, LoopDisk disk);

        private static void write(EnsembleUnderTest ensemble, String path) {
            try (ClientUnderTest client =
                    ClientKind.BATON.connect(ensemble.member(LEADER).connectString())) {
                client.create(path, "");
            }
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String logs(EnsembleUnderTest ensemble) {
        StringBuilder logs = new StringBuilder();
        for (int id = 1; id <= ensemble.size(); id++) {
            logs.append(ensemble.member(id).log());
        }
        return logs.toString();
    }

    /** Returns the part of a log that was added after the given offset. A long log is truncated at the start. */
    private static String textFrom(String log, int from) {
        return log.substring(Math.min(from, log.length()));
    }

    private static void awaitLine(ServerUnderTest server, String what, Pattern line, int from) {
        long begun = System.nanoTime();
        await(what)
                .atMost(REPORT_MAX)
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(() -> assertThat(textFrom(server.log(), from)).containsPattern(line));
        LOG.info(
                "{} reported after millis={}",
                what,
                Duration.ofNanos(System.nanoTime() - begun).toMillis());
    }

    @Test
    void theRightMemberReportsEachFault(@TempDir Path dir) {
        Path certificate = KeyStores.selfSigned(dir.resolve("server.p12"), "localhost", "");
        Optional<LoopDisk> mounted = LoopDisk.mount(DISK_MEGABYTES);
        assumeTrue(mounted.isPresent(), "this machine does not permit mounting a file system");
        List<Path> dataDirs = new ArrayList<>(List.of(mounted.get().directory().resolve("data")));
        try (LoopDisk disk = mounted.get();
                EnsembleUnderTest ensemble = EnsembleUnderTest.proxied(
                        List.of(BATON, BATON, BATON),
                        settings -> (dataDirs.isEmpty() ? settings : settings.withDataDir(dataDirs.remove(0)))
                                .inOwnProcess()
                                .withConfig("tickTime", "2000")
                                .withConfig("secureClientPort", "0")
                                .withConfig("ssl.keyStore.location", certificate.toString())
                                .withConfig("ssl.keyStore.password", KeyStores.PASSWORD)
                                .withConfig("ssl.clientAuth", "none"))) {
            ensemble.start();
            assertThat(ensemble.leader()).contains(LEADER);
            for (int id = 1; id <= ensemble.size(); id++) {
                assertThat(ensemble.member(id).log())
                        .containsPattern("starting version=\\S+ commit=\\S+ jdk=\\S+ heapMiB=\\d+ pid="
                                + ensemble.member(id).pid() + " member=" + id + " dataDir=\\S+ config=\\S+zoo.cfg"
                                + " transport=(epoll|nio)");
                awaitLine(
                        ensemble.member(id),
                        "EXPIRING_CERTIFICATE",
                        Pattern.compile("WARN .*certificate expires in=1d file=\\S+server.p12"),
                        0);
            }
            assertSilent(ensemble);
            for (ReportedFault fault : ReportedFault.values()) {
                ServerUnderTest reporter = ensemble.member(fault.reporter);
                int from = reporter.log().length();
                Runnable end = fault.strike(ensemble, disk);
                try {
                    awaitLine(reporter, fault.name(), fault.line, from);
                } finally {
                    end.run();
                }
            }
        }
    }

    private static void assertSilent(EnsembleUnderTest ensemble) {
        AtomicReference<String> previous = new AtomicReference<>("");
        // Restart the quiet period if something is logged: a busy machine can stall a member, which the others are
        // right to report.
        await("an idle ensemble that logs nothing")
                .during(IDLE)
                .atMost(IDLE.plusSeconds(60))
                .until(() -> logs(ensemble), now -> now.equals(previous.getAndSet(now)));
    }

    @Test
    void theLeaderReportsAMemberWithoutAnAddress() {
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.named(
                List.of(BATON, BATON, BATON),
                settings ->
                        // Use a short initLimit, since the first two members wait that long before they start without
                        // the third.
                        settings.withConfig("initLimit", "4"))) {
            ensemble.names().forget(VICTIM);
            ensemble.member(OTHER).spawn();
            ensemble.member(LEADER).spawn();
            ensemble.awaitServing();
            awaitLine(
                    ensemble.member(LEADER),
                    "WRONG_DNS",
                    Pattern.compile(
                            "WARN .*member lost member=1 address=member1.test:\\d+ reason=unknown-host-member1.test"),
                    0);
        }
    }
}
