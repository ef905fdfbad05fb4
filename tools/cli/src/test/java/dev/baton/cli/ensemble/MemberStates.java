package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.Problem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates the states that a probe would find. */
public final class MemberStates {
    public static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    private MemberStates() {}

    /** Returns the state of a server that has answered {@code srvr} with some lines. */
    public static MemberState answering(ServerAddress address, @Nullable Member member, String... lines) {
        return MemberState.of(address, String.join("\n", lines)).withMember(member);
    }

    public static MemberState silent(ServerAddress address, @Nullable Member member) {
        return MemberState.unreachable(address, Problem.TIMED_OUT).withMember(member);
    }

    public static MemberState withAdmin(MemberState state, String url) {
        return state.withAdmin(new AdminClient(url, null, null, 10_000, null, true), Map.of());
    }
}
