package io.ridgeline.quarkus.deployment;

import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.arc.deployment.BeanDefiningAnnotationBuildItem;
import io.quarkus.arc.deployment.BeanDiscoveryFinishedBuildItem;
import io.quarkus.arc.deployment.SyntheticBeanBuildItem;
import io.quarkus.arc.processor.BeanInfo;
import io.quarkus.arc.processor.BuiltinScope;
import io.quarkus.deployment.Capabilities;
import io.quarkus.deployment.Capability;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.annotations.ExecutionTime;
import io.quarkus.deployment.annotations.Record;
import io.quarkus.deployment.builditem.nativeimage.NativeImageResourceBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.ridgeline.adapter.ProjectionClass;
import io.ridgeline.adapter.projection.Projection;
import io.ridgeline.quarkus.GroupBeans;
import io.ridgeline.quarkus.GroupRecorder;
import io.ridgeline.quarkus.HandlerProblems;
import io.ridgeline.quarkus.ProjectionBeans;
import io.ridgeline.quarkus.ProjectionLifecycle;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.TreeMap;
import org.jboss.jandex.ClassInfo;
import org.jboss.jandex.DotName;

/// Finds the beans with [Projection], and fails the build if one is invalid.
final class ProjectionProcessor {
    private static final DotName PROJECTION = DotName.createSimple(Projection.class);

    /// The last two are added by name, since they cannot be loaded without their extensions.
    @BuildStep
    void beans(Capabilities capabilities, BuildProducer<AdditionalBeanBuildItem> beans) {
        beans.produce(AdditionalBeanBuildItem.unremovableOf(ProjectionLifecycle.class));
        if (capabilities.isPresent(Capability.AGROAL)) {
            beans.produce(new AdditionalBeanBuildItem("io.ridgeline.quarkus.JtaTransactions"));
            if (capabilities.isPresent(Capability.HIBERNATE_ORM)) {
                beans.produce(new AdditionalBeanBuildItem("io.ridgeline.quarkus.JpaChanges"));
            }
        }
    }

    @BuildStep
    BeanDefiningAnnotationBuildItem defaultScope() {
        return new BeanDefiningAnnotationBuildItem(
                PROJECTION, BuiltinScope.SINGLETON.getName(), false);
    }

    @BuildStep
    @Record(ExecutionTime.STATIC_INIT)
    SyntheticBeanBuildItem projections(
            BeanDiscoveryFinishedBuildItem discovered,
            GroupRecorder recorder,
            BuildProducer<ReflectiveClassBuildItem> reflection,
            BuildProducer<NativeImageResourceBuildItem> resources)
            throws ClassNotFoundException {
        HandlerProblems problems = new HandlerProblems();
        Map<String, Class<?>> classes = new TreeMap<>();
        for (BeanInfo bean : discovered.getBeans()) {
            ClassInfo declared = bean.getImplClazz();
            if (declared == null || !declared.hasDeclaredAnnotation(PROJECTION)) {
                continue;
            }
            Class<?> type =
                    Thread.currentThread()
                            .getContextClassLoader()
                            .loadClass(declared.name().toString());
            classes.put(bean.getIdentifier(), type);
            GroupBeans.hierarchyOf(type)
                    .forEach(each ->
                            reflection.produce(
                                    ReflectiveClassBuildItem.builder(each).methods().build()));
            problems.check(() -> {
                for (String script : new ProjectionClass(type).projection().tables()) {
                    resources.produce(
                            new NativeImageResourceBuildItem(
                                    script.replaceFirst("^(classpath:)?/?", "")));
                }
            });
        }
        problems.throwIfAny();
        return SyntheticBeanBuildItem.configure(ProjectionBeans.class)
                .scope(Singleton.class)
                .supplier(recorder.projections(classes))
                .done();
    }
}
