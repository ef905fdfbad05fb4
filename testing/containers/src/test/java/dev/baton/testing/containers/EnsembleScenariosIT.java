package dev.baton.testing.containers;

import dev.baton.testing.BatonTest;
import dev.baton.testing.TestEnsemble;
import dev.baton.testing.TestMember;
import dev.baton.testing.history.History;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Checks that recipes stay correct while members fail and change. The build runs this class twice: on embedded servers,
 * and with {@code -Dbaton.test.backend=containers}. Only containers have images to change.
 */
@Timeout(600)
class EnsembleScenariosIT {
    private static final double NANOS_IN_SECOND = 1e9;
    private static final boolean IN_CONTAINERS =
            "containers".equalsIgnoreCase(System.getProperty("baton.test.backend"));

    @Nested
    @BatonTest(members = 3)
    class ThreeMembers {
        @Test
        void recipesStayCorrect(TestEnsemble servers, History history) throws InterruptedException {
            runSteps(servers, history);
        }
    }

    @Nested
    @BatonTest(members = 5)
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    class FiveMembers {
        @Test
        void recipesStayCorrect(TestEnsemble servers, History history) throws InterruptedException {
            runSteps(servers, history);
        }
    }

    private static void runSteps(TestEnsemble servers, History history) throws InterruptedException {
        RecipeWorkload workload = new RecipeWorkload(servers.connectString(), history);
        workload.awaitProgress();
        for (Map.Entry<String, Runnable> step : steps(servers).entrySet()) {
            long begun = System.nanoTime();
            step.getValue().run();
            long done = System.nanoTime();
            workload.awaitProgress();
            System.out.printf(
                    "%d members %s: %s in %.1f s, all clients work again %.1f s later%n",
                    servers.members().size(),
                    IN_CONTAINERS ? "in containers" : "embedded",
                    step.getKey(),
                    (done - begun) / NANOS_IN_SECOND,
                    (System.nanoTime() - done) / NANOS_IN_SECOND);
            servers.heal();
            servers.members().stream().filter(member -> !member.isRunning()).forEach(TestMember::restart);
            servers.awaitServing();
        }
        System.out.println(workload.finish());
    }

    private static Map<String, Runnable> steps(TestEnsemble servers) {
        Map<String, Runnable> steps = new LinkedHashMap<>();
        steps.put("leader killed", () -> servers.leader().kill());
        steps.put("follower paused", () -> follower(servers).pause());
        steps.put("leader isolated", () -> servers.leader().isolateFromMembers());
        steps.put("rolling restart", () -> servers.members().forEach(TestMember::restart));
        steps.put("all stopped and started", () -> {
            servers.members().forEach(TestMember::stop);
            servers.members().forEach(TestMember::restart);
        });
        if (IN_CONTAINERS) {
            steps.put(
                    "rolling change of the image",
                    () -> servers.members()
                            .forEach(member ->
                                    member.replaceImage(TestImages.nextBaton().toString())));
            steps.put(
                    "one member of Apache ZooKeeper",
                    () -> follower(servers).replaceImage(TestImages.zookeeper().toString()));
            steps.put(
                    "leader killed beside the Apache member",
                    () -> servers.leader().kill());
        }
        return steps;
    }

    private static TestMember follower(TestEnsemble servers) {
        int leader = servers.leader().id();
        return servers.members().stream()
                .filter(member -> member.id() != leader)
                .findFirst()
                .orElseThrow();
    }
}
