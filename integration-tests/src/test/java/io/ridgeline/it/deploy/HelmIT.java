package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The chart in `deploy/helm`. [KubernetesIT] runs the pods of the Kustomize base, which the
/// chart's defaults must equal.
@Tag("ci")
@Tag("slow")
class HelmIT {
    private static final Path DEPLOY = TestEnvironment.root().resolve("dist/deploy");
    private static final YAMLMapper YAML = new YAMLMapper();

    /// A kind of the Prometheus Operator, without its schema.
    private static final String DEFINITION =
            """
            ---
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: %1$s.monitoring.coreos.com}
            spec:
              group: monitoring.coreos.com
              names: {plural: %1$s, kind: %2$s}
              scope: Namespaced
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
            """;

    private Path folder;

    @BeforeEach
    void prepare(TestInfo test) throws IOException {
        folder = TestEnvironment.folder(HelmIT.class, test.getTestMethod().orElseThrow().getName());
        Files.createSymbolicLink(folder.resolve("chart"), DEPLOY.resolve("helm/ridgeline"));
        Files.writeString(
                folder.resolve("production.yaml"),
                CodeBlock.of(
                        TestEnvironment.root().resolve("docs/operating/helm.md"),
                        "yaml production"));
    }

    @Test
    void theChartPassesTheLinterAndHasTheVersionOfThisBuild() throws IOException {
        output(shell("helm lint --strict chart/; helm lint --strict chart/ -f production.yaml"));

        JsonNode chart = YAML.readTree(output(shell("helm show chart chart/")));
        assertThat(chart.get("appVersion").asText())
                .isEqualTo(chart.get("version").asText())
                .isEqualTo(System.getProperty("ridgeline.version"));
    }

    @ParameterizedTest
    @CsvSource({
        "kubernetes, ''",
        "kubernetes-mesh, --set tls.mesh=true --set tls.secret=ridgeline-tls"
    })
    void theChartCreatesTheSameResourcesAsKustomize(String base, String options)
            throws IOException {
        TestEnvironment.assumeInstalled("kubectl");
        Map<String, JsonNode> expected = resources("kubectl kustomize " + DEPLOY.resolve(base));

        // Each release has a policy of its own, which is limited to its namespace and outlives it.
        Map<String, JsonNode> rendered =
                render(
                        "--set image.tag=latest "
                                + options
                                + " | sed -e 's/-majority.default/-majority/' -e '/namespaceSelector/,+2d' -e '/resource-policy/d'");

        assertThat(rendered.keySet()).isEqualTo(expected.keySet());
        expected.forEach((name, resource) ->
                assertThat(fields(at(rendered, name, ""))).as(name).isEqualTo(fields(resource)));
    }

    @ParameterizedTest
    @CsvSource({
        "nodes=2, minimum",
        "storage.clas=ssd, clas",
        "settings.buckets=2, buckets",
        "monitoring.enabled=true, monitoring.tokenSecret",
        "logins.jwt.issuer=me, logins.jwt.keys",
        "backup.enabled=true, either backup.s3 or backup.claim",
        "'backup.enabled=true,backup.claim=backups', backup.secret"
    })
    void wrongValuesAreRefusedWithTheReason(String values, String reason) {
        Outcome outcome = shell("helm template ridgeline chart/ --set " + values).run();

        assertThat(outcome.exit()).isOne();
        assertThat(outcome.err()).contains(reason);
    }

    @Test
    void anApiServerAcceptsAnInstallAndAnUpgradeUnderTheStrictestPodSecurity() throws IOException {
        TestEnvironment.assumeInstalled("kubectl");
        Files.writeString(
                folder.resolve("definitions.yaml"),
                DEFINITION.formatted("podmonitors", "PodMonitor")
                        + DEFINITION.formatted("prometheusrules", "PrometheusRule"));
        try (KubernetesApiServer server = new KubernetesApiServer(folder)) {
            output(
                    server.shell(
                            """
                            kubectl create -f definitions.yaml
                            kubectl wait --for condition=established --timeout 2m crd --all
                            kubectl label namespace default pod-security.kubernetes.io/warn=restricted
                            """));
            String install = "helm install shop chart/ -f production.yaml";
            assertThat(server.shell(install + " --set nodes=5").run().err())
                    .contains("install with nodes=3");

            String log =
                    output(
                            server.shell(
                                    install
                                            + " 2>&1; helm upgrade shop chart/ --reuse-values --set nodes=5 2>&1"));

            assertThat(log)
                    .contains("shop.default.svc:8080")
                    .doesNotContain("would violate", "unknown field");
            assertThat(
                            output(
                                    server.shell(
                                            "kubectl get statefulset shop -o jsonpath={.spec.replicas}")))
                    .isEqualTo("5");
            assertThat(
                            output(
                                            server.shell(
                                                    "kubectl get cronjob,podmonitor,prometheusrule,pdb -o name"))
                                    .lines())
                    .hasSize(4);
        }
    }

    @Test
    void aCopyInAnotherChartKeepsClearOfThatChartsResources() throws IOException {
        output(shell("helm create shop; cp -R chart/. shop/charts/ridgeline"));

        Map<String, JsonNode> all =
                resources("helm template shop shop --set ridgeline.enabled=true");

        assertThat(at(all, "Service shop", "/spec/ports/0/name").asText()).isEqualTo("http");
        assertThat(fields(at(all, "Service shop-ridgeline", "/spec/selector")))
                .isEqualTo(Map.of("/app.kubernetes.io/name", "\"shop-ridgeline\""));
        assertThat(resources("helm template shop shop --set ridgeline.fullnameOverride=events"))
                .containsKey("StatefulSet events");
    }

    @Test
    void aMeshNeedsNoCertificate() throws IOException {
        assertThat(at(render("--set tls.mesh=true"), "StatefulSet ridgeline", "").toString())
                .contains("RIDGELINE_TLS_MESH")
                .doesNotContain("ridgeline-tls", "HTTPS");
    }

    @Test
    void byDefaultNodesHaveTheirOwnMachinesAndABackupEndsBeforeTheNext() throws IOException {
        assertThat(
                        at(
                                        render(""),
                                        "StatefulSet ridgeline",
                                        "/spec/template/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0/topologyKey")
                                .asText())
                .isEqualTo("kubernetes.io/hostname");
        assertThat(
                        at(
                                        render("-f production.yaml"),
                                        "CronJob ridgeline-backup",
                                        "/spec/jobTemplate/spec/activeDeadlineSeconds")
                                .asLong())
                .isBetween(1L, Duration.ofDays(1).toSeconds() - 1);
    }

    @Test
    void theAlertRulesAreThoseForPrometheus() throws IOException {
        assertThat(at(render("-f production.yaml"), "PrometheusRule ridgeline", "/spec"))
                .isEqualTo(YAML.readTree(DEPLOY.resolve("prometheus/alerts.yml").toFile()));
    }

    @Test
    void aNodeUnderstandsTheVariablesOfLoginsAndSettings() throws IOException {
        Files.writeString(
                folder.resolve("more.yaml"), "settings: {ridgeline.limits.event-bytes: 2000000}");
        Map<String, String> variables =
                variables(
                        at(
                                render("-f production.yaml -f more.yaml"),
                                "StatefulSet ridgeline",
                                "/spec/template/spec/containers/0"));
        variables.keySet().removeIf(name -> !name.matches("RIDGELINE_(AUTH_JWT|BALANCE|LIMITS).*"));

        assertThat(output(Command.ridgeline(folder, "config", "show").with(variables)))
                .containsPattern("ridgeline.auth.jwt.issuer\\W+https://login")
                .containsPattern("ridgeline.auth.jwt.keys\\W+https://login")
                .containsPattern("ridgeline.balance\\W+auto")
                .containsPattern("ridgeline.limits.event-bytes\\W+2000000");
    }

    @Test
    void theScheduledBackupIsFullOnlyOnItsWeekday() throws IOException {
        JsonNode job =
                at(
                        render("-f production.yaml --set backup.unencrypted=true"),
                        "CronJob ridgeline-backup",
                        "/spec/jobTemplate/spec/template/spec/containers/0");
        assertThat(job.at("/args/0").asText()).contains("--unencrypted");
        try (Node node = Node.on(folder.resolve("data")).start()) {
            Cli cli = Cli.inThisJvm(folder, node.port());
            for (int weekday : new int[] {5, 6, 7}) {
                cli.json("append", "s", "--type", "A");
                Map<String, String> variables = variables(job);
                variables.remove("RIDGELINE_CA");
                variables.put("RIDGELINE_SERVER", "localhost:" + node.port());
                variables.put("FOLDER", "backups");
                variables.put("PATH", TestEnvironment.root() + ":" + System.getenv("PATH"));
                output(
                        Command.of(
                                        folder,
                                        "sh",
                                        "-ec",
                                        "date() { echo %d; }\n%s"
                                                .formatted(weekday, job.at("/args/0").asText()))
                                .with(variables));
            }

            assertThat(cli.lines("backup", "list", folder.resolve("backups").toString()))
                    .extracting(backup -> backup.path("full").asBoolean())
                    .containsExactly(true, false, true);
        }
    }

    private static Map<String, String> variables(JsonNode container) {
        Map<String, String> variables = new HashMap<>();
        container
                .get("env")
                .forEach(each ->
                        variables.put(each.get("name").asText(), each.path("value").asText()));
        return variables;
    }

    private static JsonNode at(Map<String, JsonNode> resources, String name, String pointer) {
        assertThat(resources).containsKey(name);
        return resources.getOrDefault(name, YAML.missingNode()).at(pointer);
    }

    /// {@return the values by their paths} A patch of Kustomize reorders lists, so their elements
    /// count by name.
    private static Map<String, String> fields(JsonNode node) {
        Map<String, String> fields = new TreeMap<>();
        collect("", node, fields);
        return fields;
    }

    private static void collect(String path, JsonNode node, Map<String, String> fields) {
        if (node.isObject()) {
            node.properties()
                    .forEach(field ->
                            collect(path + "/" + field.getKey(), field.getValue(), fields));
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                collect(path + "/" + node.get(i).path("name").asText("" + i), node.get(i), fields);
            }
        } else {
            fields.put(path, node.toString());
        }
    }

    private Map<String, JsonNode> render(String options) throws IOException {
        return resources("helm template ridgeline chart/ " + options);
    }

    /// {@return the resources that a command prints, by kind and name}
    private Map<String, JsonNode> resources(String command) throws IOException {
        Map<String, JsonNode> resources = new TreeMap<>();
        YAML.readerFor(JsonNode.class)
                .<JsonNode>readValues(output(shell(command)))
                .forEachRemaining(each ->
                        resources.put(
                                each.at("/kind").asText()
                                        + " "
                                        + each.at("/metadata/name").asText(),
                                each));
        return resources;
    }

    private Command shell(String commands) {
        return KubernetesApiServer.shell(folder, commands);
    }

    private static String output(Command command) {
        Outcome outcome = command.run(Duration.ofMinutes(3));
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }
}
