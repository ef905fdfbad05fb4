package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.LoadedConfig;
import dev.baton.server.options.OptionTable;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the Helm chart renders, without a cluster. {@link KubernetesIT} runs it. */
@Tag("extended")
class ChartIT {
    static final String CHART =
            Path.of("../helm/baton").toAbsolutePath().normalize().toString();

    private static final Path MONITORING = Path.of("../../reference-server/monitoring");
    private static final ObjectMapper YAML = strictMapper();

    /** Classes that are generated from the OpenAPI schemas of Kubernetes, the Prometheus Operator and cert-manager. */
    private static final List<Class<?>> SCHEMAS = List.of(
            StatefulSet.class,
            Service.class,
            ServiceAccount.class,
            ConfigMap.class,
            Secret.class,
            Pod.class,
            CronJob.class,
            Ingress.class,
            NetworkPolicy.class,
            PodDisruptionBudget.class,
            ServiceMonitor.class,
            PrometheusRule.class,
            Certificate.class);

    @TempDir
    Path dir;

    @BeforeEach
    void needsHelm() {
        assumeTrue(Programs.isInstalled("helm"), "helm is not installed");
    }

    /** Rejects unknown fields, duplicate keys and wrong types. The generated classes would accept them all. */
    private static ObjectMapper strictMapper() {
        return YAMLMapper.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .withCoercionConfig(
                        LogicalType.Textual,
                        config -> config.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                                .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
                .annotationIntrospector(new JacksonAnnotationIntrospector() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public Boolean hasAnySetter(Annotated member) {
                        return false;
                    }
                })
                .build();
    }

    private static String file(String values) {
        return "src/test/chart/" + values + ".yaml";
    }

    private static List<JsonNode> render(String chart, String values) throws IOException {
        return parse(template(chart, values).success());
    }

    private static Programs.Result template(String chart, String values, String... options) {
        return Programs.run(Stream.concat(
                        Stream.of("helm", "template", "baton", chart, "--namespace", "data", "--values", file(values)),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private static List<JsonNode> parse(String text) throws IOException {
        return YAML.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll().stream()
                .filter(JsonNode::isObject)
                .toList();
    }

    private static JsonNode find(List<JsonNode> manifests, String kind, String name) {
        return manifests.stream()
                .filter(one -> one.path("kind").asText().equals(kind)
                        && one.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static void validate(JsonNode manifest) throws IOException {
        Class<?> schema = SCHEMAS.stream()
                .filter(type ->
                        type.getSimpleName().equals(manifest.path("kind").asText()))
                .findFirst()
                .orElseThrow();
        assertThat(manifest.path("apiVersion").asText()).isEqualTo(HasMetadata.getApiVersion(schema));
        assertThat((Object) YAML.treeToValue(manifest, schema)).isNotNull();
    }

    /** Returns an environment variable of the main container, or an empty string. */
    private static String variableOf(JsonNode manifest, String name) {
        for (JsonNode variable : manifest.findValue("containers").at("/0/env")) {
            if (variable.path("name").asText().equals(name)) {
                return variable.path("value").asText();
            }
        }
        return "";
    }

    /** Loads the rendered zoo.cfg as the server does, where an unknown option is an error. */
    private LoadedConfig configOf(List<JsonNode> manifests) throws IOException {
        String text = variableOf(find(manifests, "StatefulSet", "baton"), "CHART_CONFIG");
        Files.writeString(dir.resolve("superPassword"), "secret");
        Files.writeString(dir.resolve("sessionSecret"), "0123456789abcdef");
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"), text.replaceAll("/etc/baton-auth|/var/lib/baton", dir.toString()));
        return ConfigLoader.load(file, new Properties(), true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"defaults", "everything", "maintenance"})
    void theManifestsAreValid(String values) throws IOException {
        Programs.run("helm", "lint", "--strict", CHART, "--values", file(values))
                .success();
        List<JsonNode> manifests = render(CHART, values);
        assertThat(manifests).hasSizeGreaterThan(4);
        for (JsonNode manifest : manifests) {
            validate(manifest);
        }
        LoadedConfig config = configOf(manifests);
        assertThat(config.warnings()).isEmpty();
        assertThat(config.options().get(OptionTable.FRAME_BYTES_MAX))
                .isEqualTo(values.equals("everything") ? 4_000_000 : OptionTable.FRAME_BYTES_MAX.defaultValue());
    }

    /** The command line would withhold the password otherwise. */
    @Test
    void withTlsTheBackupUsesHttpsAndAMemberNamesItsOwnAdminPort() throws IOException {
        List<JsonNode> manifests = render(CHART, "everything");
        assertThat(variableOf(find(manifests, "CronJob", "baton-backup"), "BATON_ADMIN"))
                .isEqualTo("https://{host}:8080");
        assertThat(variableOf(find(manifests, "StatefulSet", "baton"), "BATON_ADMIN")
                        .split(","))
                .contains("http://localhost:8080");
    }

    @Test
    void withoutClientsTheChartIsRefusedAndShowsValuesThatWork() throws IOException {
        List<String> examples = Pattern.compile("--set-json '(.*)'")
                .matcher(Programs.run("helm", "template", CHART).failure())
                .results()
                .map(example -> example.group(1))
                .toList();
        assertThat(examples).hasSize(2);
        for (String example : examples) {
            String manifests = Programs.run("helm", "template", "baton", CHART, "--set-json", example)
                    .success();
            validate(find(parse(manifests), "NetworkPolicy", "baton"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1.27.0,          maintenance=false,  10, 30",
        "v1.33.4-eks-1ab, minReadySeconds=90, 90, 90",
        "1.33.4,          minReadySeconds=0,  0,  0",
        "1.33.4,          maintenance=true,   0,  30",
        "v1.34.0-gke.1,   maintenance=false,  0,  30"
    })
    void aMemberWaitsBeforeItStopsIfKubernetesDoesNotPause(String version, String value, int seconds, int readySeconds)
            throws IOException {
        String manifests = template(CHART, "defaults", "--kube-version", version, "--set", value)
                .success();
        JsonNode set = find(parse(manifests), "StatefulSet", "baton");
        validate(set);
        assertThat(set.at("/spec/minReadySeconds").asInt()).isEqualTo(readySeconds);
        JsonNode pod = set.at("/spec/template/spec");
        assertThat(pod.at("/containers/0/lifecycle/preStop/exec/command/1").asInt())
                .isEqualTo(seconds);
        assertThat(pod.path("terminationGracePeriodSeconds").asInt() - seconds)
                .as("the time that is left for the shutdown")
                .isEqualTo(30);
    }

    @Test
    void theDefaultsAreSafe() throws IOException {
        List<JsonNode> manifests = render(CHART, "defaults");
        assertThat(configOf(manifests).options().format().lines())
                .contains("protectRoot=true", "membershipOwner=helm", "moveLeaderOnStop=true")
                .contains("admin.serverAddress=127.0.0.1");
        assertThat(find(manifests, "PodDisruptionBudget", "baton")
                        .at("/spec/maxUnavailable")
                        .asInt())
                .isEqualTo(1);

        List<String> openToAll = new ArrayList<>();
        for (JsonNode rule : find(manifests, "NetworkPolicy", "baton").at("/spec/ingress")) {
            if (!rule.has("from")) {
                openToAll.addAll(rule.findValuesAsText("port"));
            }
        }
        assertThat(openToAll).containsExactly("7000");

        // Prove that the validation can fail.
        JsonNode set = find(manifests, "StatefulSet", "baton");
        ((ObjectNode) set.at("/spec/template/spec/containers/0/env/2")).put("value", 3);
        assertThatThrownBy(() -> validate(set)).isInstanceOf(JsonMappingException.class);
        JsonNode service = find(manifests, "Service", "baton");
        ((ObjectNode) service.at("/spec/ports/0")).put("targetport", 1);
        assertThatThrownBy(() -> validate(service)).hasMessageContaining("targetport");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            members=4                   | members
            replicaCount=5              | replicaCount
            config.reconfigEnabled=true | the chart owns the membership
            config.sessionSecret=x      | auth.existingSecret
            tls.enabled=true            | tls.existingSecret
            backup.enabled=true         | backup.claimName
            console.enabled=true        | networkPolicy.consoleFrom
            backup.enabled=true,backup.claimName=b,backup.schedule=@daily,monitoring.prometheusRule.enabled=true | backup.maxAgeHours
            global.imageregistry=x      | global.imageregistry would have no effect
            affinity.podAntiAffinity.x=y,nodeSpread=required | nodeSpread would have no effect
            podLabels.app\\.kubernetes\\.io/name=x | The label app.kubernetes.io/name cannot be changed
            """)
    void wrongValuesAreRejected(String value, String message) {
        assertThat(Programs.run("helm", "template", CHART, "--set", value).failure())
                .contains(message);
    }

    /** Changes each value that the schema accepts, first with the defaults and then with every feature enabled. */
    @Test
    void noValueIsIgnored() throws IOException {
        Map<String, JsonNode> schemas = new TreeMap<>();
        collectValues("", YAML.readTree(Path.of(CHART, "values.schema.json").toFile()), schemas);
        Set<String> effective = new TreeSet<>();
        Set<String> ignoredByDefault = ignoredValues("defaults", schemas, effective);

        assertThat(ignoredValues("everything", schemas, effective)).isEmpty();
        assertThat(ignoredByDefault)
                .as("only the details of a feature that is switched off may wait for it")
                .allMatch(name -> name.matches("(backup|monitoring\\.\\w+)\\.(?!enabled|claimName)\\w+"));
        assertThat(schemas.keySet().stream().filter(name -> !effective.contains(name)))
                .as("refused both times, because they need a second change or a parent chart")
                .containsExactly(
                        "backup.enabled",
                        "console.enabled",
                        "enabled",
                        "networkPolicy.enabled",
                        "tls.enabled",
                        "tls.existingSecret");
    }

    private static void collectValues(String prefix, JsonNode schema, Map<String, JsonNode> values) {
        if (!prefix.equals("global.")) {
            assertThat(schema.path("additionalProperties").asBoolean(true))
                    .as("'%s' accepts unknown keys", prefix)
                    .isFalse();
        }
        for (Map.Entry<String, JsonNode> value : schema.path("properties").properties()) {
            if (value.getValue().has("properties")) {
                collectValues(prefix + value.getKey() + ".", value.getValue(), values);
            } else {
                values.put(prefix + value.getKey(), value.getValue());
            }
        }
    }

    /** Returns the values whose change is accepted but changes nothing, and adds those that have an effect to a set. */
    private static Set<String> ignoredValues(String values, Map<String, JsonNode> schemas, Set<String> effective) {
        // A generated Secret would make every rendering differ.
        String secret = "--set-json=auth.existingSecret=\"fixed\"";
        String before = template(CHART, values, secret).success();
        Set<String> ignored = new TreeSet<>();
        for (Map.Entry<String, JsonNode> value : schemas.entrySet()) {
            String name = value.getKey();
            boolean noticed = false;
            for (String example : examples(value.getValue())) {
                Programs.Result result = template(CHART, values, secret, "--set-json=" + name + "=" + example);
                noticed |= result.code() != 0;
                if (result.code() == 0 && !result.success().equals(before)) {
                    effective.add(name);
                    noticed = true;
                    break;
                }
            }
            if (!noticed) {
                ignored.add(name);
            }
        }
        return ignored;
    }

    /** Returns JSON values that a schema accepts, of which at least one differs from the current value. */
    private static List<String> examples(JsonNode schema) {
        if (schema.has("enum")) {
            return List.of(schema.at("/enum/0").toString(), schema.at("/enum/1").toString());
        }
        JsonNode type = schema.path("type");
        return switch (type.isArray() ? type.get(0).asText() : type.asText()) {
            case "boolean" -> List.of("true", "false");
            case "integer" -> List.of("77");
            case "string" -> List.of("\"changed\"");
            case "array" -> List.of("[\"changed\"]");
            default -> List.of("{\"changed\": \"yes\"}");
        };
    }

    @Test
    void commonValuesReachEveryResourceAndPod() throws IOException {
        List<JsonNode> manifests =
                parse(template(CHART, "everything", "--set=maintenance=true,affinity.nodeAffinity.x=y")
                        .success());
        JsonNode server = find(manifests, "StatefulSet", "baton").at("/spec/template");
        JsonNode job = find(manifests, "CronJob", "baton-backup").at("/spec/jobTemplate");
        List<JsonNode> pods = List.of(server, job.at("/spec/template"), find(manifests, "Pod", "baton-backups"));

        assertThat(Stream.of(manifests, pods, List.of(job)).flatMap(List::stream))
                .allSatisfy(resource -> {
                    assertThat(resource.at("/metadata/labels/cost-center").asText())
                            .isEqualTo("42");
                    assertThat(resource.at("/metadata/annotations/example~1owner")
                                    .asText())
                            .isEqualTo("data");
                });
        assertThat(pods)
                .map(pod -> pod.at("/metadata/labels/team").asText())
                .containsExactly("data", "backups", "backups");
        assertThat(pods).allSatisfy(pod -> {
            assertThat(pod.at("/metadata/annotations/example~1note").asText()).isEqualTo("1");
            assertThat(pod.at("/spec/containers/0/image").asText()).isEqualTo("mirror.example/baton:1.2.3");
            assertThat(pod.at("/spec/imagePullSecrets").findValuesAsText("name"))
                    .containsExactly("mirror", "other", "registry");
            assertThat(pod.at("/spec/serviceAccountName").asText()).isEqualTo("coordination");
            for (String field : List.of(
                    "nodeSelector",
                    "tolerations",
                    "priorityClassName",
                    "affinity/nodeAffinity",
                    "securityContext",
                    "containers/0/securityContext",
                    "containers/0/imagePullPolicy")) {
                assertThat(pod.at("/spec/" + field).toString())
                        .as(field)
                        .isNotEmpty()
                        .isEqualTo(server.at("/spec/" + field).toString());
            }
        });
        assertThat(server.at("/spec/affinity").has("podAntiAffinity"))
                .as("nodeSpread beside a nodeAffinity")
                .isTrue();
    }

    @Test
    void anUpgradeCanChangeTheCommonLabels() throws IOException {
        JsonNode before = find(render(CHART, "defaults"), "StatefulSet", "baton");
        String options = "--set=commonLabels.a=b,commonAnnotations.a=b,podLabels.c=d";
        JsonNode after = find(parse(template(CHART, "defaults", options).success()), "StatefulSet", "baton");
        for (String immutable : List.of("/spec/selector", "/spec/volumeClaimTemplates")) {
            assertThat(after.at(immutable).toString())
                    .isNotEmpty()
                    .isEqualTo(before.at(immutable).toString());
        }
    }

    @Test
    void aParentChartCanHaveGlobalValuesForOtherCharts() throws IOException {
        Files.createSymbolicLink(Files.createDirectory(dir.resolve("charts")).resolve("baton"), Path.of(CHART));
        Files.writeString(dir.resolve("Chart.yaml"), "{apiVersion: v2, name: parent, version: 1.0.0}");
        Files.writeString(dir.resolve("values.yaml"), """
                global: {imageRegistry: mirror.example, imagePullSecrets: null, storageClass: ssd, postgresql: {port: 1}}
                baton: {enabled: true, networkPolicy: {clientsFrom: [{podSelector: {}}]}}
                """);
        JsonNode set = find(render(dir.toString(), "defaults"), "StatefulSet", "baton");
        assertThat(set.findValue("image").asText()).startsWith("mirror.example/baton:");
        assertThat(set.findValue("storageClassName").asText()).isEqualTo("ssd");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1zk", "zk.prod"})
    void aReleaseNameThatNoServiceCanHaveIsRejected(String release) {
        assertThat(Programs.run("helm", "template", release, CHART).failure()).contains("fullnameOverride");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"dataDir \": \"/tmp\"}", "{\"x\": \"1\\ndataDir=/tmp\"}", "{\"x\": \"1\\\\\"}"})
    void anOptionCannotChangeAnotherLineOfTheConfiguration(String config) {
        assertThat(Programs.run("helm", "template", CHART, "--set-json", "config=" + config)
                        .failure())
                .contains("one line of zoo.cfg");
    }

    @Test
    void theChartInTheArchiveHasTheServersDashboardAndAlerts() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            Path archive = files.filter(file -> file.toString().endsWith(".tar.gz"))
                    .findFirst()
                    .orElseThrow();
            Programs.run("tar", "-xzf", archive.toString(), "-C", dir.toString(), "--strip-components=1")
                    .success();
        }
        List<JsonNode> manifests = render(dir.resolve("helm/baton").toString(), "everything");
        assertThat(find(manifests, "ConfigMap", "baton-dashboards")
                        .at("/data/baton-dashboard.json")
                        .asText())
                .isEqualTo(Files.readString(MONITORING.resolve("dashboard.json")));
        JsonNode alerts = YAML.readTree(MONITORING.resolve("alerts.yml").toFile());
        for (String field : List.of("alert", "summary", "runbook_url")) {
            assertThat(find(manifests, "PrometheusRule", "baton").findValuesAsText(field))
                    .containsAll(alerts.findValuesAsText(field));
        }
    }

    private void testAlerts(String test) throws IOException {
        assumeTrue(Programs.isInstalled("promtool"), "promtool of Prometheus is not installed");
        JsonNode rules =
                find(render(CHART, "everything"), "PrometheusRule", "baton").path("spec");
        YAML.writeValue(dir.resolve("rules.yml").toFile(), rules);
        Path file = Files.writeString(dir.resolve("test.yml"), "rule_files: [rules.yml]\ntests:\n" + test);
        assertThat(Programs.run("promtool", "test", "rules", file.toString()).success())
                .contains("SUCCESS");
    }

    @Test
    void theAlertsApplyOnlyToTheirOwnRelease() throws IOException {
        testAlerts("""
                - input_series:
                    - {series: 'baton_ready{job="data/baton"}', values: 0x5}
                    - {series: 'baton_ready{job="other/baton"}', values: 0x5}
                  promql_expr_test:
                    - expr: count by (job, namespace) (ALERTS{alertname="NoQuorum"})
                      eval_time: 4m
                      exp_samples: [{labels: '{job="data/baton", namespace="data"}', value: 1}]
                """);
    }

    @Test
    void anAlertFiresWhenBackupsAreStale() throws IOException {
        testAlerts("""
                - name: the only success is after an hour, and another release succeeds all the time
                  interval: 1m
                  input_series:
                    - {series: 'kube_cronjob_created{namespace="data",cronjob="baton-backup"}', values: 0x300}
                    - {series: 'kube_cronjob_status_last_successful_time{namespace="data",cronjob="baton-backup"}', values: _x60 3600x240}
                    - {series: 'kube_cronjob_status_last_successful_time{namespace="other",cronjob="baton-backup"}', values: 0+60x300}
                  promql_expr_test:
                    - {expr: &firing 'count by (alertname, job) (ALERTS{alertstate="firing"})', eval_time: 3h, exp_samples: []}
                    - {expr: *firing, eval_time: 3h20m, exp_samples: &stale [{labels: '{alertname="BackupStale", job="data/baton"}', value: 1}]}
                - name: no backup has ever succeeded
                  interval: 1m
                  input_series:
                    - {series: 'kube_cronjob_created{namespace="data",cronjob="baton-backup"}', values: 0x300}
                  promql_expr_test:
                    - {expr: *firing, eval_time: 2h, exp_samples: []}
                    - {expr: *firing, eval_time: 2h20m, exp_samples: *stale}
                - name: there is no kube-state-metrics
                  promql_expr_test:
                    - {expr: *firing, eval_time: 20m, exp_samples: *stale}
                """);
    }
}
