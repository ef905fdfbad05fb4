package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;

/**
 * Runs the start commands and probes of public Kubernetes manifests for the official ZooKeeper image, replacing only
 * the image. Each test cites its manifest and reduces it to the lines that use the image.
 */
@NeedsContainers
@Timeout(300)
class PublicManifestsIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final String ROOT = "0";
    private static final String ZOOKEEPER = "1000";

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    /**
     * Returns a pod that has not started yet.
     *
     * @param user the user id from {@code runAsUser}
     * @param command the manifest's {@code command}, or nothing to use the image's default
     */
    private GenericContainer<?> pod(String name, String user, String... command) {
        GenericContainer<?> pod = new GenericContainer<>(TestImages.baton())
                .withImagePullPolicy(image -> false)
                .withEnv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                .withCreateContainerCmdModifier(create -> {
                    create.withHostName(name).withUser(user);
                    if (command.length > 0) {
                        create.withEntrypoint(command).withCmd();
                    }
                });
        open.add(0, pod);
        return pod;
    }

    private static void assertPasses(GenericContainer<?> pod, String... probe) {
        String[] last = {""};
        await(String.join(" ", probe)).atMost(LIMIT).untilAsserted(() -> {
            ExecResult result = pod.execInContainer(probe);
            last[0] = result + pod.getLogs();
            assertThat(result.getExitCode()).as(last[0]).isZero();
        });
    }

    /**
     * Based on {@code kubernetes/zookeeper.yaml} in github.com/LucaCinquini/esgf-solr-cloud, which uses the image's
     * default command.
     */
    @Test
    void volumesThatBelongToRoot() throws IOException, InterruptedException {
        String ofRoot = "rw,mode=755,uid=0,gid=0";
        GenericContainer<?> pod = pod("zookeeper", ROOT).withTmpFs(Map.of("/data", ofRoot, "/datalog", ofRoot));
        pod.start();
        assertPasses(pod, "zkServer.sh", "status");
        assertThat(pod.execInContainer("stat", "-c", "%u", "/proc/1", "/data/version-2")
                        .getStdout())
                .isEqualTo("1000\n1000\n");
    }

    /**
     * Based on {@code k8s/zookeeper/statefulset.yaml} in github.com/CodeYogiCo/solr-experiments, which uses the image's
     * environment variables.
     */
    @Test
    void variablesAndAnInitContainer() {
        GenericContainer<?> pod = pod("zookeeper-0", ZOOKEEPER)
                .withCopyToContainer(Transferable.of("1\n"), "/data/myid")
                .withEnv("ZOO_MY_ID", "zookeeper-0")
                .withEnv("ZOO_SERVERS", "server.1=zookeeper-0:2888:3888")
                .withEnv("ZOO_4LW_COMMANDS_WHITELIST", "mntr,conf,ruok,srvr,stat");
        pod.start();
        assertPasses(pod, "sh", "-c", "echo ruok | nc -w 2 localhost 2181 | grep imok");
    }

    /**
     * Based on {@code terraform/zookeeper} in github.com/arkady-emelyanov/toy-data-platform, which mounts a
     * configuration file.
     */
    @Test
    void aMountedConfigurationWithVariables() throws IOException, InterruptedException {
        GenericContainer<?> pod = pod("zookeeper-1", ZOOKEEPER, "bash", "/app/entrypoint.sh")
                .withCopyToContainer(
                        Transferable.of("dataDir=/data\ndataLogDir=/datalog\nclientPort=2181\nstandaloneEnabled=false\n"
                                + "4lw.commands.whitelist=*\nserver.2=localhost:2888:3888\n"),
                        "/conf/zoo.cfg")
                .withCopyToContainer(
                        Transferable.of("HOST=$(hostname -s)\nPOD_ID=${HOST##*-}\nexport ZOO_MY_ID=$((POD_ID + 1))\n"
                                + "export ZK_SERVER_HEAP=\"256\"\n"
                                + "exec /docker-entrypoint.sh zkServer.sh start-foreground\n"),
                        "/app/entrypoint.sh");
        pod.start();
        assertPasses(pod, "bash", "-c", "[ \"$(echo ruok | nc -w 2 127.0.0.1 2181)\" == imok ]");
        assertPasses(pod, "bash", "-c", "echo srvr | nc 127.0.0.1 2181 | grep 'Mode: leader'");
        assertThat(pod.execInContainer("cat", "/data/myid").getStdout()).isEqualTo("2\n");
        assertThat(pod.execInContainer("cat", "/proc/1/cmdline").getStdout()).contains("-Xmx256m");
    }

    /**
     * Runs a pod with a custom command that relies on the entry point to generate zoo.cfg, and probes it at the pod's
     * address as the kubelet does.
     */
    @Test
    void aCommandThatAppendsToTheGeneratedConfiguration() {
        GenericContainer<?> pod = pod("zookeeper", ROOT)
                .withEnv("ZOO_4LW_COMMANDS_WHITELIST", "conf")
                .withCommand(
                        "sh",
                        "-c",
                        "chown zookeeper:zookeeper /data && echo maxSessionTimeout=$((ZOO_TICK_TIME * 50)) >>$ZOOCFGDIR/zoo.cfg"
                                + " && exec /docker-entrypoint.sh zkServer.sh start-foreground");
        pod.start();
        assertPasses(pod, "sh", "-c", "echo conf | nc -w 10 localhost 2181 | grep maxSessionTimeout=100000");
        // Keep nc's input open for a moment, because some versions close the connection as soon as it ends.
        String probe = "(printf 'GET /commands/ruok HTTP/1.0\\r\\n\\r\\n'; sleep 1) | nc -w 10 $(hostname) 8080";
        assertPasses(pod, "sh", "-c", probe + " | grep '200 OK'");
    }

    /**
     * Based on {@code incubator/zookeeper} in github.com/helm/charts, which starts ZooKeeper's main class with the jars
     * of the image.
     */
    @Test
    void theMainClassOfZooKeeper() {
        String run = "ROOT=$(echo /apache-zookeeper-*); APPJAR=$(echo $ROOT/*jar); ZK_CONFIG_FILE=/conf/zoo.cfg; "
                + "CLASSPATH=\"${ROOT}/lib/*:${APPJAR}:/conf:\"; JVMFLAGS=\"-Xmx256M -Xms256M\"; "
                + "[[ $(hostname) =~ (.*)-([0-9]+)$ ]] && echo $((${BASH_REMATCH[2]}+1)) >> /data/myid; "
                + "echo clientPort=2181 >> $ZK_CONFIG_FILE; echo dataDir=/data >> $ZK_CONFIG_FILE; "
                + "echo '4lw.commands.whitelist=*' >> $ZK_CONFIG_FILE; "
                + "exec java -cp \"$CLASSPATH\" $JVMFLAGS org.apache.zookeeper.server.quorum.QuorumPeerMain $ZK_CONFIG_FILE";
        GenericContainer<?> pod = pod("zookeeper-0", ZOOKEEPER, "/bin/bash", "-xec", run);
        pod.start();
        assertPasses(pod, "sh", "-c", "zkServer.sh status");
        assertPasses(pod, "sh", "-c", "echo ruok | nc 127.0.0.1 ${1:-2181}");
    }

    /**
     * Based on {@code deploy/zookeeper/zookeeper-manually/quick-start-persistent-volume/zookeeper-3-nodes.yaml} in
     * github.com/Altinity/clickhouse-operator, an ensemble whose probes read {@code mntr}.
     */
    @Test
    void anEnsembleWhoseReadinessDependsOnItsMetrics() {
        Network network = Network.newNetwork();
        open.add(network);
        String start = "HOST=`hostname -s` && DOMAIN=`hostname -d` && ZOO_DATA_DIR=/var/lib/zookeeper/data && {"
                + " echo clientPort=2181; echo tickTime=2000; echo initLimit=300; echo syncLimit=10;"
                + " echo maxSessionTimeout=60000000; echo dataDir=${ZOO_DATA_DIR}; echo preAllocSize=131072;"
                + " echo leaderServes=yes; echo standaloneEnabled=false; echo '4lw.commands.whitelist=*';"
                + " echo metricsProvider.httpPort=7000; echo skipACL=true;"
                + " echo fastleader.maxNotificationInterval=10000; } > /conf/zoo.cfg &&"
                + " echo 'JVMFLAGS=\"-Xms128M -Xmx256M -Djute.maxbuffer=8388608\"' > /conf/java.env &&"
                + " [[ $HOST =~ (.*)-([0-9]+)$ ]] && NAME=${BASH_REMATCH[1]} && ORD=${BASH_REMATCH[2]} &&"
                + " mkdir -pv ${ZOO_DATA_DIR} && whoami && chown -Rv zookeeper \"$ZOO_DATA_DIR\" &&"
                + " echo $((ORD+1)) > $ZOO_DATA_DIR/myid && for (( i=1; i<=3; i++ )); do"
                + " echo \"server.$i=$NAME-$((i-1)).$DOMAIN:2888:3888\" >> /conf/zoo.cfg;"
                + " echo \"weight.$i=1\" >> /conf/zoo.cfg; done && echo group.1=1:2:3 >> /conf/zoo.cfg &&"
                + " zkServer.sh start-foreground";
        List<GenericContainer<?>> pods = new ArrayList<>();
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            String name = "zookeeper-" + ordinal;
            GenericContainer<?> pod = pod(name, ZOOKEEPER, "bash", "-x", "-c", start)
                    .withNetwork(network)
                    .withNetworkAliases(name, name + ".zookeepers")
                    .withTmpFs(Map.of("/var/lib/zookeeper", "rw,uid=1000,gid=1000"))
                    .withCreateContainerCmdModifier(create -> create.withDomainName("zookeepers"));
            pod.start();
            pods.add(pod);
        }
        String mntr = "IFS=; MNTR=$(exec 3<>/dev/tcp/127.0.0.1/2181 ; printf \"mntr\" >&3 ; tee <&3; exec 3<&- ;);"
                + " STATE=$(echo -e $MNTR | grep zk_server_state | cut -d \" \" -f 2);";
        String ready = mntr + " if [[ \"$STATE\" =~ \"leader\" ]]; then"
                + " [[ $(echo -e $MNTR | grep zk_synced_followers | awk -F\"[[:space:]]+\" \"{print \\$2}\") != 0 ]];"
                + " else [[ $(echo -e $MNTR | grep zk_peer_state) =~ \"following - broadcast\" ]]; fi"
                + " && ./bin/zkCli.sh ls /";
        String live =
                "date && OK=$(exec 3<>/dev/tcp/127.0.0.1/2181 ; printf \"ruok\" >&3 ; IFS=; tee <&3; exec 3<&- ;);"
                        + " if [[ \"$OK\" == \"imok\" ]]; then exit 0; else exit 1; fi";
        for (GenericContainer<?> pod : pods) {
            assertPasses(pod, "bash", "-c", ready);
            assertPasses(pod, "bash", "-xc", live);
        }
    }
}
