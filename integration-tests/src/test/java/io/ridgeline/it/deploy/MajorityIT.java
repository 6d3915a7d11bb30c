package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The steps of the manual, against the real API server and controllers of Kubernetes. No pod runs:
/// the tests report pods as ready, as a kubelet would.
@Tag("ci")
@Tag("slow")
class MajorityIT {
    private static final Path MANUAL =
            TestEnvironment.root().resolve("docs/operating/kubernetes.md");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static Path folder;
    private static KubernetesApiServer server;
    private static Command.Running controllers;

    private String namespace = "default";

    enum Tool {
        HELM,
        KUSTOMIZE
    }

    @BeforeAll
    static void start() throws IOException {
        TestEnvironment.assumeInstalled("kubectl");
        folder = TestEnvironment.folder(MajorityIT.class, "cluster");
        server = new KubernetesApiServer(folder);
        controllers =
                server.shell(
                                """
                                cp -R '%s' deploy
                                exec kube-controller-manager --kubeconfig kubeconfig --secure-port 0 --leader-elect=false \\
                                  --controllers statefulset,serviceaccount,disruption
                                """
                                        .formatted(TestEnvironment.root().resolve("dist/deploy")))
                        .start();
    }

    @AfterAll
    static void stop() {
        if (controllers != null) {
            controllers.close();
        }
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void noStepStopsANodeThatTheMajorityNeeds(Tool tool) throws IOException {
        enter(tool == Tool.HELM ? "helm" : "kustomize");
        succeed(apply(tool, "1", 3));
        serve(1, 2);
        await("the policy")
                .atMost(PATIENCE)
                .until(
                        () -> run("kubectl delete pod ridgeline-2 --dry-run=server").err(),
                        error -> error.contains("majority"));

        succeed(apply(tool, "2", 3));
        eventually("kubectl get events | grep 'FailedDelete.*majority'");
        assertThat(tags()).containsExactly("1", "1", "1");

        serve(0);
        eventually("kubectl get pod ridgeline-2 -o yaml | grep 'image: .*:2$'");
        assertThat(tags()).containsExactly("1", "1", "2");
        // A pod that is not ready may go, and the others wait for it.
        succeed(run("kubectl delete pod ridgeline-2"));
        serve(2);
        eventually("kubectl get pod ridgeline-1 -o yaml | grep 'image: .*:2$'");
        assertThat(tags()).containsExactly("1", "2", "2");

        succeed(apply(tool, "2", 5));
        serve(3, 4);
        assertThat(apply(tool, "3", 3).err()).contains("would delete Ridgeline nodes");
        assertThat(apply(tool, "3", 4).err()).contains("would delete Ridgeline nodes");
        assertThat(tags()).containsExactly("1", "2", "2", "2", "2");

        serve(1);
        eventually("kubectl get pod ridgeline-0 -o yaml | grep 'image: .*:2$'");
        serve(0);
        succeed(run("ridgeline() { :; }\n" + CodeBlock.of(MANUAL, "sh remove")));
        assertThat(apply(tool, "3", 4).err()).contains("a step of its own");
        succeed(apply(tool, "2", 4));
        eventually("! kubectl get pods | grep ridgeline-4");
    }

    @Test
    void thePolicyOutlivesARelease() throws IOException {
        enter("again");
        succeed(apply(Tool.HELM, "1", 3));
        succeed(
                run(
                        "helm uninstall ridgeline; kubectl get validatingadmissionpolicy,validatingadmissionpolicybinding ridgeline-majority.again"));
        succeed(apply(Tool.HELM, "1", 3));
    }

    /// The first upgrade to a chart with the policy cannot rely on it.
    @Test
    void helmRefusesUpgradesThatThePolicyCannotStop() {
        enter("unguarded");
        succeed(run("helm install ridgeline deploy/helm/ridgeline --set manualRollout=true"));
        serve(1, 2);
        eventually("kubectl get statefulset | grep 2/3");

        assertThat(run("helm upgrade ridgeline deploy/helm/ridgeline --reset-values").err())
                .contains("is not ready");
        assertThat(
                        run("helm upgrade ridgeline deploy/helm/ridgeline --set fullnameOverride=new")
                                .err())
                .contains("fullnameOverride=ridgeline");
        assertThat(
                        run("""
                        kubectl create secret generic backup
                        helm install other deploy/helm/ridgeline --set backup.enabled=true,backup.s3=s3://a,backup.secret=backup
                        """)
                                .err())
                .contains("RIDGELINE_BACKUP_KEY", "backup.unencrypted");
    }

    private void enter(String name) {
        succeed(run("kubectl create namespace " + name));
        namespace = name;
        eventually("kubectl get serviceaccount default");
    }

    private Outcome apply(Tool tool, String tag, int nodes) throws IOException {
        if (tool == Tool.HELM) {
            return run(
                    "helm upgrade --install ridgeline deploy/helm/ridgeline --set-string image.tag=%s --set nodes=%d"
                            .formatted(tag, nodes));
        }
        Files.writeString(
                folder.resolve("kustomization.yaml"),
                "resources: [deploy/kubernetes]\nimages: [{name: ridgeline, newTag: '%s'}]\n%s"
                        .formatted(
                                tag,
                                CodeBlock.of(MANUAL, "yaml replicas")
                                        .replace("5", Integer.toString(nodes))));
        return run("kubectl apply -k .");
    }

    private void serve(int... pods) {
        for (int pod : pods) {
            eventually(
                    """
                    kubectl patch pod ridgeline-%d --subresource status --type merge -p '{"status": {"phase": "Running",
                      "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "%s"}]}}'
                    """
                            .formatted(pod, Instant.now()));
        }
    }

    /// {@return the tag of each pod's image}
    private List<String> tags() {
        return succeed(run("kubectl get pods --no-headers -o custom-columns=:..image"))
                .lines()
                .filter(line -> !line.isBlank())
                .map(image -> image.substring(image.indexOf(':') + 1).strip())
                .toList();
    }

    private void eventually(String commands) {
        await(commands)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> succeed(run(commands)));
    }

    private Outcome run(String commands) {
        return server.shell(
                        "kubectl() { command kubectl -n \"$HELM_NAMESPACE\" \"$@\"; }\n" + commands)
                .with("HELM_NAMESPACE", namespace)
                .run(PATIENCE);
    }

    private static String succeed(Outcome outcome) {
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }
}
