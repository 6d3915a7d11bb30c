package io.ridgeline.it.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The manifests in `deploy/kubernetes`, as `kubectl` renders them, and what Kubernetes derives
/// from them for each pod.
///
/// @param nodes the nodes
/// @param clientService the service for clients
/// @param nodeService the headless service, which gives the pods their DNS names
/// @param disruptionBudget limits voluntary restarts
public record KubernetesManifests(
        StatefulSet nodes,
        Service clientService,
        Service nodeService,
        PodDisruptionBudget disruptionBudget) {
    private static final String NAMESPACE = "default";
    private static final String SERVICE_ADDRESS = "10.96.14.2";
    private static final Pattern REFERENCE = Pattern.compile("\\$\\(([A-Za-z_][A-Za-z0-9_]*)\\)");

    /// Refuses unknown fields, which the classes of the model collect in a map otherwise.
    private static final YAMLMapper STRICT =
            YAMLMapper.builder()
                    .annotationIntrospector(
                            new JacksonAnnotationIntrospector() {
                                @Override
                                public Boolean hasAnySetter(Annotated annotated) {
                                    return false;
                                }
                            })
                    .build();

    /// Renders and parses the manifests. Skips the test without `kubectl`.
    ///
    /// @param variant the folder in `deploy`
    /// @throws AssertionError if there is an unknown resource or field
    public static KubernetesManifests render(Path folder, String variant) {
        assumeTrue(
                Command.of(folder, "sh", "-c", "command -v kubectl").run().exit() == 0,
                "Kubernetes manifests are not tested: needs kubectl, see .ci/prepare-containers");
        Path base = TestEnvironment.root().resolve("dist/deploy").resolve(variant);
        Outcome rendered = Command.of(folder, "kubectl", "kustomize", base.toString()).run();
        if (rendered.exit() != 0) {
            throw new AssertionError("kubectl failed: " + rendered);
        }
        return parse(rendered.out());
    }

    private static KubernetesManifests parse(String yaml) {
        Map<String, JsonNode> resources = new TreeMap<>();
        try {
            STRICT.readerFor(JsonNode.class)
                    .<JsonNode>readValues(yaml)
                    .forEachRemaining(resource ->
                            resources.put(
                                    resource.at("/kind").asText()
                                            + " "
                                            + resource.at("/metadata/name").asText(),
                                    resource));
            KubernetesManifests manifests =
                    new KubernetesManifests(
                            take(resources, "StatefulSet ridgeline", StatefulSet.class),
                            take(resources, "Service ridgeline", Service.class),
                            take(resources, "Service ridgeline-nodes", Service.class),
                            take(
                                    resources,
                                    "PodDisruptionBudget ridgeline",
                                    PodDisruptionBudget.class));
            // The API server checks these, in MajorityIT.
            resources.keySet().removeIf(name -> name.startsWith("ValidatingAdmissionPolicy"));
            if (!resources.isEmpty()) {
                throw new AssertionError("unknown resources: " + resources.keySet());
            }
            return manifests;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> T take(Map<String, JsonNode> resources, String name, Class<T> type)
            throws IOException {
        JsonNode resource = resources.remove(name);
        if (resource == null) {
            throw new AssertionError("no " + name + " in " + resources.keySet());
        }
        return STRICT.treeToValue(resource, type);
    }

    /// {@return the only container of each pod}
    public Container container() {
        return nodes.getSpec().getTemplate().getSpec().getContainers().getFirst();
    }

    /// {@return the name of a pod, which is also its host name}
    ///
    /// @param index from 0
    public String pod(int index) {
        return nodes.getMetadata().getName() + "-" + index;
    }

    /// {@return the names under which other pods find a pod}
    public List<String> dnsNames(int index) {
        String name = pod(index) + "." + nodes.getSpec().getServiceName();
        return List.of(name, name + "." + NAMESPACE + ".svc");
    }

    /// {@return the environment variables of a pod's container, including those for services}
    public Map<String, String> environment(int index) {
        Map<String, String> variables = new TreeMap<>(serviceLinks());
        for (EnvVar each : container().getEnv()) {
            variables.put(each.getName(), value(each, index, variables));
        }
        return variables;
    }

    private String value(EnvVar variable, int index, Map<String, String> earlier) {
        if (variable.getValueFrom() == null) {
            return REFERENCE
                    .matcher(variable.getValue())
                    .replaceAll(reference ->
                            Matcher.quoteReplacement(
                                    earlier.getOrDefault(reference.group(1), reference.group())));
        }
        String field = variable.getValueFrom().getFieldRef().getFieldPath();
        return switch (field) {
            case "metadata.name" -> pod(index);
            case "metadata.namespace" -> NAMESPACE;
            default -> throw new AssertionError("unknown field " + field);
        };
    }

    /// The variables for the service with an address. Headless services have none.
    private Map<String, String> serviceLinks() {
        String prefix =
                clientService.getMetadata().getName().toUpperCase(Locale.ROOT).replace('-', '_');
        Map<String, String> links = new TreeMap<>();
        links.put(prefix + "_SERVICE_HOST", SERVICE_ADDRESS);
        for (ServicePort each : clientService.getSpec().getPorts()) {
            String port = each.getPort().toString();
            String url = "tcp://" + SERVICE_ADDRESS + ":" + port;
            links.putIfAbsent(prefix + "_SERVICE_PORT", port);
            links.put(prefix + "_SERVICE_PORT_" + each.getName().toUpperCase(Locale.ROOT), port);
            links.putIfAbsent(prefix + "_PORT", url);
            String name = prefix + "_PORT_" + port + "_TCP";
            links.put(name, url);
            links.put(name + "_PROTO", "tcp");
            links.put(name + "_PORT", port);
            links.put(name + "_ADDR", SERVICE_ADDRESS);
        }
        return links;
    }
}
