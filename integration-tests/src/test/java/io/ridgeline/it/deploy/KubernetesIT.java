package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.restassured.RestAssured;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.KubernetesManifests;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Podman;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Tests the manifests in `deploy/kubernetes` without a Kubernetes cluster: runs a container for
/// each pod, with the host names, variables, volumes and restrictions that Kubernetes would give to
/// it. Scheduling, volume claims and the search domains of DNS are not covered.
@Tag("long")
class KubernetesIT {
    private static final String NETWORK = "ridgeline-it-pods";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<String> started = new ArrayList<>();
    private Path folder;
    private KubernetesManifests manifests;
    private String token = "";

    @BeforeEach
    void render(TestInfo test) {
        folder =
                TestEnvironment.folder(
                        KubernetesIT.class, test.getTestMethod().orElseThrow().getName());
        manifests = KubernetesManifests.render(folder, "kubernetes");
    }

    @Test
    void theManifestsFitTogether() {
        Container container = manifests.container();
        var labels = manifests.nodes().getSpec().getTemplate().getMetadata().getLabels();

        assertThat(manifests.nodes().getSpec().getSelector().getMatchLabels()).isEqualTo(labels);
        assertThat(manifests.clientService().getSpec().getSelector()).isEqualTo(labels);
        assertThat(manifests.nodeService().getSpec().getSelector()).isEqualTo(labels);
        assertThat(manifests.disruptionBudget().getSpec().getSelector().getMatchLabels())
                .isEqualTo(labels);
        assertThat(manifests.nodes().getSpec().getServiceName())
                .isEqualTo(manifests.nodeService().getMetadata().getName());
        assertThat(
                        List.of(
                                container.getStartupProbe(),
                                container.getLivenessProbe(),
                                container.getReadinessProbe()))
                .extracting(probe -> probe.getHttpGet().getPort().getStrVal())
                .allMatch(port ->
                        container.getPorts().stream()
                                .anyMatch(each -> each.getName().equals(port)));
    }

    @Test
    void theVariantForAMeshKeepsTheCertificateAndAllSettings() {
        KubernetesManifests encrypted = KubernetesManifests.render(folder, "kubernetes-mesh");
        Container container = encrypted.container();

        assertThat(
                        List.of(
                                container.getStartupProbe(),
                                container.getLivenessProbe(),
                                container.getReadinessProbe()))
                .allMatch(probe ->
                        probe.getHttpGet().getScheme().equals("HTTPS")
                                && probe.getHttpGet().getPath().startsWith("/q/health/"));
        assertThat(encrypted.environment(0))
                .containsAllEntriesOf(manifests.environment(0))
                .containsEntry("RIDGELINE_TLS_MESH", "true")
                .containsEntry("RIDGELINE_TLS_CERTIFICATE", "/etc/ridgeline-tls/tls.crt");
        assertThat(container.getVolumeMounts())
                .anyMatch(mount -> mount.getMountPath().equals("/etc/ridgeline-tls"));
    }

    @Test
    void threePodsFormAClusterAndTwoMoreJoinIt() throws IOException {
        Podman podman = Podman.orSkip(folder);
        String image = podman.image();
        createSecret();
        remove(podman);
        podman.run("network", "create", NETWORK);
        try {
            for (int index = 0; index < manifests.nodes().getSpec().getReplicas(); index++) {
                run(podman, image, index);
            }
            for (int index = 0; index < 3; index++) {
                awaitProbes(podman, index);
            }
            assertThat(command(podman, 0, "append", "s", "--type", "Founded").exit()).isZero();

            run(podman, image, 3);
            run(podman, image, 4);
            for (int index = 0; index < 5; index++) {
                awaitProbes(podman, index);
            }
            assertThat(command(podman, 4, "append", "s", "--type", "Scaled").exit()).isZero();
            assertThat(command(podman, 3, "read", "--stream", "s").lines())
                    .extracting(event -> event.get("type").asText())
                    .containsExactly("Founded", "Scaled");
        } catch (AssertionError | RuntimeException e) {
            started.forEach(
                    each -> System.err.println(podman.command(List.of("logs", each)).run()));
            throw e;
        } finally {
            remove(podman);
        }
    }

    private static String container(String pod) {
        return "ridgeline-it-" + pod;
    }

    private void run(Podman podman, String image, int index) throws IOException {
        String pod = manifests.pod(index);
        Container container = manifests.container();
        SecurityContext restrictions = container.getSecurityContext();
        PodSecurityContext user =
                manifests.nodes().getSpec().getTemplate().getSpec().getSecurityContext();
        List<String> line = new ArrayList<>(List.of("run", "-d", "--name", container(pod)));
        line.addAll(Podman.ULIMITS);
        line.addAll(List.of("--hostname", pod, "--network", NETWORK));
        manifests.dnsNames(index).forEach(name -> line.add("--network-alias=" + name));
        manifests
                .environment(index)
                .forEach((name, value) -> line.add("--env=" + name + "=" + value));
        line.add("--user=" + user.getRunAsUser() + ":" + user.getRunAsGroup());
        line.add("--group-add=" + user.getFsGroup());
        line.add("--read-only=" + restrictions.getReadOnlyRootFilesystem());
        line.add("--read-only-tmpfs=false");
        restrictions.getCapabilities().getDrop().forEach(each -> line.add("--cap-drop=" + each));
        line.add("--security-opt=no-new-privileges");
        Quantity memory =
                Objects.requireNonNull(container.getResources().getLimits().get("memory"));
        line.add("--memory=" + memory.getNumericalAmount());
        for (VolumeMount mount : container.getVolumeMounts()) {
            Path volume =
                    switch (mount.getName()) {
                        case "data" -> volume(pod, "rwxrwxr-x");
                        case "secrets", "tls" -> folder.resolve("ridgeline-secrets");
                        default -> throw new AssertionError("unknown volume " + mount);
                    };
            line.add("--volume=" + volume + ":" + mount.getMountPath());
        }
        line.add(image);
        line.addAll(container.getArgs());
        podman.run(line);
        started.add(container(pod));
    }

    /// Creates a directory with the owner and group that Kubernetes gives to volumes.
    private Path volume(String name, String permissions) throws IOException {
        Path volume = Files.createDirectories(folder.resolve(name));
        setGroup(volume, permissions);
        return volume;
    }

    private void setGroup(Path path, String permissions) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
        long group =
                manifests
                        .nodes()
                        .getSpec()
                        .getTemplate()
                        .getSpec()
                        .getSecurityContext()
                        .getFsGroup();
        Files.setAttribute(path, "unix:gid", (int) group);
    }

    /// Creates the files of the Secrets that `docs/operating/kubernetes.md` describes.
    private void createSecret() throws IOException {
        Path manual = TestEnvironment.root().resolve("docs/operating/kubernetes.md");
        Outcome created =
                Command.bash(
                                folder,
                                "kubectl() { :; }\n"
                                        + CodeBlock.of(manual, "sh secrets")
                                        + "\n"
                                        + CodeBlock.of(manual, "sh certificate"))
                        .with("HOME", folder.toString())
                        .with("PATH", TestEnvironment.root() + ":" + System.getenv("PATH"))
                        .run();
        assertThat(created.exit()).as("%s", created).isZero();
        Path secrets = volume("ridgeline-secrets", "rwxr-xr-x");
        token = Files.readString(secrets.resolve("admin.token")).strip();
        for (String file :
                List.of("cluster.key", "users.properties", "tls.crt", "tls.key", "ca.crt")) {
            setGroup(secrets.resolve(file), "r--r-----");
        }
    }

    private void awaitProbes(Podman podman, int index) {
        String pod = manifests.pod(index);
        String address =
                podman.run(
                        "inspect",
                        "--format",
                        "{{(index .NetworkSettings.Networks \"" + NETWORK + "\").IPAddress}}",
                        container(pod));
        Container container = manifests.container();
        for (Probe probe : List.of(container.getStartupProbe(), container.getReadinessProbe())) {
            String name = probe.getHttpGet().getPort().getStrVal();
            int port =
                    container.getPorts().stream()
                            .filter(each -> each.getName().equals(name))
                            .findFirst()
                            .orElseThrow()
                            .getContainerPort();
            String url = "https://" + address + ":" + port + probe.getHttpGet().getPath();
            Awaitility.await(url + " of " + pod)
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() ->
                            RestAssured.given().relaxedHTTPSValidation().get(url).statusCode()
                                    == 200);
        }
    }

    private Outcome command(Podman podman, int index, String... arguments) {
        return podman.ridgeline(container(manifests.pod(index)), token, arguments);
    }

    private void remove(Podman podman) {
        for (int index = 0; index < 5; index++) {
            podman.run("rm", "--force", "--ignore", "--time", "0", container(manifests.pod(index)));
        }
        podman.command(List.of("network", "rm", "--force", NETWORK)).run();
    }
}
