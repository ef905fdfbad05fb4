package dev.baton.server.zab.sim;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.TestConfigs;
import dev.baton.server.zab.PeerFeatures;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * The properties of an ensemble, which depend on the seed. They include its size, the kind of quorum, its observers,
 * and members without Baton's additional features. Some windows are so small that the leader needs every source of
 * synchronisation. Some epochs are so short that their zxids run out.
 */
record SimOptions(EnsembleConfig membership, List<ZabConfig> members) {
    private static final long TICK = 50 * SimWorld.MILLI;

    static SimOptions draw(Random random) {
        int voters = List.of(1, 2, 3, 3, 3, 4, 5, 5).get(random.nextInt(8));
        int observers = random.nextInt(4) == 0 ? 1 : 0;
        EnsembleConfig membership = config(random, voters, observers);
        ElectionSettings election = new ElectionSettings(
                20 * SimWorld.MILLI, 20 * SimWorld.MILLI, 500 * SimWorld.MILLI, random.nextBoolean());
        ZabConfig.WindowLimits window = new ZabConfig.WindowLimits(1 + random.nextInt(60), 1 << 20, random.nextInt(80));
        long counterMax = random.nextInt(4) == 0 ? 20 + random.nextInt(100) : Zxid.COUNTER_MAX - 1;
        List<ZabConfig> members = LongStream.rangeClosed(1, voters + observers)
                .mapToObj(sid -> ZabConfig.of(sid, membership, TICK, 10, 5)
                        .withElection(election)
                        .withWindow(window)
                        .withFeatures(random.nextInt(3) == 0 ? PeerFeatures.SNAPSHOT_ON_DEMAND : PeerFeatures.ALL)
                        .withCounterMax(counterMax))
                .toList();
        return new SimOptions(membership, members);
    }

    private static EnsembleConfig config(Random random, int voters, int observers) {
        EnsembleConfig majority = TestConfigs.of(voters, observers);
        return voters == 5 && random.nextInt(3) == 0
                ? EnsembleConfig.parse(majority.text() + "\ngroup.1=1:2:3\ngroup.2=4:5\nweight.4=2")
                : majority;
    }
}
