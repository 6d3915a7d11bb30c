package io.ridgeline.quarkus.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.deployment.Capabilities;
import io.quarkus.deployment.Capability;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.ApplicationIndexBuildItem;
import io.quarkus.deployment.builditem.GeneratedResourceBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveHierarchyBuildItem;
import java.util.StringJoiner;
import org.jboss.jandex.ClassInfo;

/// Prepares an application for typed events.
final class TypedEventsProcessor {
    /// By name, since the class cannot be loaded without Jackson.
    @BuildStep
    void mapping(Capabilities capabilities, BuildProducer<AdditionalBeanBuildItem> beans) {
        if (capabilities.isPresent(Capability.JACKSON)) {
            beans.produce(
                    new AdditionalBeanBuildItem("io.ridgeline.quarkus.JacksonMappingProducer"));
        }
    }

    /// The build cannot tell which sealed interfaces stand for events, so it keeps all of them, and
    /// their records, for reflection.
    @BuildStep
    void reflection(
            ApplicationIndexBuildItem application,
            BuildProducer<ReflectiveClassBuildItem> interfaces,
            BuildProducer<ReflectiveHierarchyBuildItem> records,
            BuildProducer<GeneratedResourceBuildItem> resources) {
        StringJoiner permitted = new StringJoiner(",", "[", "]");
        for (ClassInfo type : application.getIndex().getKnownClasses()) {
            if (type.isSealed() && !type.isEnum()) {
                interfaces.produce(
                        ReflectiveClassBuildItem.builder(type.name().toString()).build());
                permitted.add(
                        "{\"name\":\"%s\",\"allPermittedSubclasses\":true}".formatted(type.name()));
                type.permittedSubclasses()
                        .forEach(name ->
                                records.produce(
                                        ReflectiveHierarchyBuildItem.builder(name).build()));
            }
        }
        // Quarkus has no build item for this, and the list of records would be empty without it.
        resources.produce(
                new GeneratedResourceBuildItem(
                        "META-INF/native-image/io.ridgeline/ridgeline-quarkus/reflect-config.json",
                        permitted.toString().getBytes(UTF_8)));
    }
}
