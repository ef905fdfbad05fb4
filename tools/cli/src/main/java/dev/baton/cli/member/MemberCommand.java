package dev.baton.cli.member;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.output.Table;
import dev.baton.client.BatonClient;
import dev.baton.client.Reconfiguration;
import dev.baton.client.error.NoAuthException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** Changes an ensemble's membership, one member at a time. */
@Command(
        name = "member",
        description = {
            "Lists, adds, replaces and removes members.",
            "Refuses any change that could make the ensemble unavailable for writes.",
            "Changes require reconfigEnabled=true, and credentials (--auth) with write access to /zookeeper/config."
        },
        footer = {
            "",
            "Examples:",
            "  baton member add 'server.4=zk4:2888:3888;2181'",
            "  baton member replace 2 'server.4=zk4:2888:3888;2181'",
            "  baton member remove 4"
        })
public final class MemberCommand implements Callable<Integer> {
    /** The default time to wait for a new member to sync. It must first receive a full copy of the data. */
    private static final Duration WAIT = Duration.ofMinutes(10);

    private static final long PROBE_MILLIS = 500;
    private static final String WAIT_HELP =
            "Wait until the new member can join, for up to --timeout. Default: 10 minutes.";

    private final BatonCommand baton;

    @Option(names = "--dry-run", scope = ScopeType.INHERIT, description = "Check the change without making it.")
    private boolean dryRun;

    public MemberCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        print(Member.ofConfig(baton.client().getConfig().text()));
        return ExitCode.OK;
    }

    private void print(List<Member> members) {
        Table<Member> table = new Table<Member>()
                .column("MEMBER", "member", Member::id)
                .column("HOST", "host", member -> member.entry().host())
                .column(
                        "PORTS",
                        "ports",
                        member -> member.entry().quorumPort() + ":"
                                + member.entry().electionPort())
                .column("ROLE", "role", member -> member.voter() ? "voter" : "observer")
                .column("CLIENTS", "clients", member -> {
                    ServerAddress client = member.clientFor(baton.access().tls() != null);
                    return client == null ? null : client.toString();
                });
        baton.printer().print(table, members);
    }

    /** Adds a member that is already running and following the leader. */
    @Command(
            name = "add",
            description = "Adds a member. Start it first, so that it syncs with the leader as a non-voter.",
            footer = {"", "Example:", "  baton member add 'server.4=zk4:2888:3888;2181'"})
    int add(
            @Option(names = "--wait", description = WAIT_HELP) boolean waits,
            @Parameters(paramLabel = "MEMBER", description = "The new member's server.N line.") String line)
            throws InterruptedException {
        return change(null, Member.parse(line), waits);
    }

    /** Replaces a member in one change, so that the ensemble never has fewer members. */
    @Command(
            name = "replace",
            description = "Replaces a member with another in a single step. Start the new one first.",
            footer = {"", "Example:", "  baton member replace 2 'server.4=zk4:2888:3888;2181'"})
    int replace(
            @Option(names = "--wait", description = WAIT_HELP) boolean waits,
            @Parameters(paramLabel = "NUMBER", description = "The server ID of the member to replace.") long leaving,
            @Parameters(paramLabel = "MEMBER", description = "The new member's server.N line.") String line)
            throws InterruptedException {
        return change(leaving, Member.parse(line), waits);
    }

    /** Removes a member. */
    @Command(
            name = "remove",
            description = "Removes a member, provided that the rest can still tolerate a failure.",
            footer = {"", "Example:", "  baton member remove 4"})
    int remove(@Parameters(paramLabel = "NUMBER") long leaving) throws InterruptedException {
        return change(leaving, null, false);
    }

    private int change(@Nullable Long leaving, @Nullable Member joining, boolean waits) throws InterruptedException {
        BatonClient client = baton.client();
        String config = client.getConfig().text();
        List<Member> members = Member.ofConfig(config);
        if (!members.isEmpty()) {
            MembershipOwner.requireReconfig(baton, members.get(0));
        }
        Member started = joining == null ? null : atReachablePort(joining);
        check(
                new MemberChange(members, leaving, started),
                waits ? baton.access().timeout(WAIT) : Duration.ZERO);
        if (dryRun) {
            baton.output().printNote("This change is safe. The members would be:");
            print(new MemberChange(members, leaving, joining).result());
            return ExitCode.OK;
        }
        String[] numbers = leaving == null ? new String[0] : new String[] {Long.toString(leaving)};
        Reconfiguration request = joining == null
                ? Reconfiguration.ofLeaving(numbers)
                : Reconfiguration.ofJoining(joining.line()).withLeaving(numbers);
        try {
            print(Member.ofConfig(
                    client.reconfig(request.withFromVersion(versionOf(config))).text()));
        } catch (NoAuthException e) {
            throw new CommandException(
                    ExitCode.NO_RIGHT,
                    "Insufficient permission : /zookeeper/config. By default only the super user may change the"
                            + " members. Define one with DigestAuthenticationProvider.superDigest (see 'baton digest'),"
                            + " and pass it with --auth or BATON_AUTH.");
        }
        if (leaving != null) {
            baton.output().printNote("Stop member " + leaving + " now. It is no longer part of the ensemble.");
        }
        return ExitCode.OK;
    }

    /** Fails if the step is not safe. Waits only for a new member that is not in sync yet. */
    private void check(MemberChange change, Duration wait) throws InterruptedException {
        long start = System.nanoTime();
        Member joining = change.joining();
        ServerAddress address = joining == null ? null : joining.client();
        String joined = "the new member to join, for up to " + wait.toSeconds() + " s";
        if (!wait.isZero()) {
            // The first probe may lead to a refusal, or wait for an unresponsive server as long as --timeout allows.
            baton.output().progress().begin("Waiting for " + joined);
        }
        while (true) {
            List<MemberState> states = new ArrayList<>(
                    EnsembleProbe.runBriefly(baton.access(), change.members()).members());
            if (address != null) {
                states.add(EnsembleProbe.ask(baton.access(), address));
            }
            String reason = change.refusal(states);
            if (reason == null) {
                baton.output().progress().begin("Waiting for the ensemble to commit the change");
                return;
            }
            if (!change.isEarly(states) || System.nanoTime() - start >= wait.toNanos()) {
                throw new CommandException(ExitCode.FAILED, "Refused: " + reason);
            }
            String firstSentence = reason.replaceFirst("\\.( .*)?$", "");
            baton.output().progress().waitFor(joined + " (" + firstSentence + ")");
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
        }
    }

    /**
     * Returns a new member with an address at which this command can query it. If TLS is needed and its line has
     * only a plaintext port, assume the same port as the first known server.
     */
    private Member atReachablePort(Member joining) {
        ServerAddress client = joining.clientFor(/* tls= */ true);
        if (client == null || baton.access().tls() == null) {
            return joining;
        }
        int port = joining.entry().secureClient().isPresent()
                ? client.port()
                : ServerAddress.parse(baton.access().servers()).get(0).port();
        return joining.withClient(new ServerAddress(client.host(), port));
    }

    /**
     * Returns the configuration version, so that the server rejects this change if another operator got there first.
     */
    private static long versionOf(String config) {
        return config.lines()
                .filter(line -> line.startsWith("version="))
                .map(line -> Long.parseUnsignedLong(
                        line.substring("version=".length()).strip(), 16))
                .findFirst()
                .orElse(0L);
    }
}
