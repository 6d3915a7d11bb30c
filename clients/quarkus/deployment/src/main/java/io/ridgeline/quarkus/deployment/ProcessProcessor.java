package io.ridgeline.quarkus.deployment;

import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.arc.deployment.BeanDefiningAnnotationBuildItem;
import io.quarkus.arc.deployment.BeanDiscoveryFinishedBuildItem;
import io.quarkus.arc.deployment.SyntheticBeanBuildItem;
import io.quarkus.arc.processor.BeanInfo;
import io.quarkus.arc.processor.BuiltinScope;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.annotations.ExecutionTime;
import io.quarkus.deployment.annotations.Record;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.ridgeline.adapter.ProcessClass;
import io.ridgeline.adapter.process.ProcessManager;
import io.ridgeline.quarkus.GroupBeans;
import io.ridgeline.quarkus.GroupRecorder;
import io.ridgeline.quarkus.HandlerProblems;
import io.ridgeline.quarkus.ProcessBeans;
import io.ridgeline.quarkus.ProcessLifecycle;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.TreeMap;
import org.jboss.jandex.ClassInfo;
import org.jboss.jandex.DotName;

/// Finds the beans with [ProcessManager], and fails the build if one is invalid.
final class ProcessProcessor {
    private static final DotName MANAGER = DotName.createSimple(ProcessManager.class);

    @BuildStep
    AdditionalBeanBuildItem beans() {
        return AdditionalBeanBuildItem.unremovableOf(ProcessLifecycle.class);
    }

    @BuildStep
    BeanDefiningAnnotationBuildItem defaultScope() {
        return new BeanDefiningAnnotationBuildItem(
                MANAGER, BuiltinScope.SINGLETON.getName(), false);
    }

    @BuildStep
    @Record(ExecutionTime.STATIC_INIT)
    SyntheticBeanBuildItem processes(
            BeanDiscoveryFinishedBuildItem discovered,
            GroupRecorder recorder,
            BuildProducer<ReflectiveClassBuildItem> reflection)
            throws ClassNotFoundException {
        HandlerProblems problems = new HandlerProblems();
        Map<String, Class<?>> classes = new TreeMap<>();
        for (BeanInfo bean : discovered.getBeans()) {
            ClassInfo declared = bean.getImplClazz();
            if (declared == null || !declared.hasDeclaredAnnotation(MANAGER)) {
                continue;
            }
            Class<?> type =
                    Thread.currentThread()
                            .getContextClassLoader()
                            .loadClass(declared.name().toString());
            classes.put(bean.getIdentifier(), type);
            problems.check(() -> keepForReflection(type, new ProcessClass(type), reflection));
        }
        problems.throwIfAny();
        return SyntheticBeanBuildItem.configure(ProcessBeans.class)
                .scope(Singleton.class)
                .supplier(recorder.processes(classes))
                .done();
    }

    /// The state gives its constructor, and its supertypes the interface of the events. The records
    /// of events are kept by [TypedEventsProcessor].
    private static void keepForReflection(
            Class<?> type,
            ProcessClass process,
            BuildProducer<ReflectiveClassBuildItem> reflection) {
        for (Class<?> each : GroupBeans.hierarchyOf(type)) {
            reflection.produce(ReflectiveClassBuildItem.builder(each).methods().build());
        }
        for (Class<?> each : GroupBeans.hierarchyOf(process.manager().state())) {
            reflection.produce(ReflectiveClassBuildItem.builder(each).constructors().build());
        }
    }
}
