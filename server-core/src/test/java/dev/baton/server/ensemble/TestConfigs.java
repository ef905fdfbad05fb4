package dev.baton.server.ensemble;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Creates ensemble configurations for tests. Their short form is {@code voters/observers@version}, as in
 * {@code 1,2,3/4@7}.
 */
public final class TestConfigs {
    private TestConfigs() {}

    /** Returns a configuration in which the first members vote and the next ones observe. */
    public static EnsembleConfig of(int voters, int observers) {
        return EnsembleConfig.of(LongStream.rangeClosed(1, voters + observers)
                .mapToObj(serverId -> member(serverId, serverId <= voters))
                .toList());
    }

    /** Returns a configuration with members in the form {@code voters/observers}. */
    public static EnsembleConfig of(String members, long version) {
        String[] sides = members.split("/", -1);
        List<EnsembleMember> all = new ArrayList<>();
        for (int side = 0; side < sides.length; side++) {
            for (String serverId : sides[side].split(",", -1)) {
                if (!serverId.isEmpty()) {
                    all.add(member(Long.parseLong(serverId), side == 0));
                }
            }
        }
        return EnsembleConfig.of(all).withVersion(version);
    }

    private static EnsembleMember member(long serverId, boolean voter) {
        EnsembleMember member = EnsembleMember.of(serverId, "host" + serverId, 2888, 3888);
        return voter ? member : member.asObserver();
    }

    /** Returns the short form of a configuration. */
    public static String describe(EnsembleConfig config) {
        return joined(config.voters()) + "/" + joined(config.observers()) + "@" + Long.toHexString(config.version());
    }

    private static String joined(SortedSet<Long> serverIds) {
        return serverIds.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
