package io.ridgeline.quarkus.deployment;

import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.arc.deployment.AutoAddScopeBuildItem;
import io.quarkus.arc.deployment.BeanDiscoveryFinishedBuildItem;
import io.quarkus.arc.deployment.SyntheticBeanBuildItem;
import io.quarkus.arc.deployment.UnremovableBeanBuildItem;
import io.quarkus.arc.processor.BeanInfo;
import io.quarkus.arc.processor.BuiltinScope;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.annotations.ExecutionTime;
import io.quarkus.deployment.annotations.Record;
import io.quarkus.deployment.builditem.CombinedIndexBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.quarkus.GroupBeans;
import io.ridgeline.quarkus.GroupLifecycle;
import io.ridgeline.quarkus.GroupRecorder;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jboss.jandex.AnnotationInstance;
import org.jboss.jandex.ClassInfo;
import org.jboss.jandex.DotName;
import org.jboss.jandex.IndexView;

/// Finds the methods with [ConsumerGroup], and fails the build if one is invalid.
final class GroupProcessor {
    private static final DotName ANNOTATION = DotName.createSimple(ConsumerGroup.class);

    @BuildStep
    AdditionalBeanBuildItem lifecycle() {
        return AdditionalBeanBuildItem.unremovableOf(GroupLifecycle.class);
    }

    @BuildStep
    AutoAddScopeBuildItem defaultScope() {
        return AutoAddScopeBuildItem.builder()
                .containsAnnotations(ANNOTATION)
                .defaultScope(BuiltinScope.SINGLETON)
                .reason("it handles a consumer group")
                .build();
    }

    @BuildStep
    @Record(ExecutionTime.STATIC_INIT)
    SyntheticBeanBuildItem handlers(
            CombinedIndexBuildItem index,
            BeanDiscoveryFinishedBuildItem discovered,
            GroupRecorder recorder,
            BuildProducer<ReflectiveClassBuildItem> reflection)
            throws ClassNotFoundException {
        Set<DotName> candidates = classesWithHandlers(index.getIndex());
        Map<String, Class<?>> classes = new TreeMap<>();
        List<GroupMethod> all = new ArrayList<>();
        for (BeanInfo bean : discovered.getBeans()) {
            if (candidates.contains(bean.getProviderType().name())) {
                Class<?> type =
                        Thread.currentThread()
                                .getContextClassLoader()
                                .loadClass(bean.getProviderType().name().toString());
                classes.put(bean.getIdentifier(), type);
                GroupBeans.handlersOf(type)
                        .forEach((method, handler) -> {
                            all.add(handler);
                            reflection.produce(
                                    ReflectiveClassBuildItem.builder(method.getDeclaringClass())
                                            .methods()
                                            .build());
                        });
            }
        }
        GroupMethod.requireDistinctGroups(all);
        return SyntheticBeanBuildItem.configure(GroupBeans.class)
                .scope(Singleton.class)
                .supplier(recorder.beans(classes))
                .done();
    }

    /// Nothing injects a bean that only handles events.
    @BuildStep
    UnremovableBeanBuildItem unremovable(CombinedIndexBuildItem index) {
        Set<DotName> candidates = classesWithHandlers(index.getIndex());
        return new UnremovableBeanBuildItem(
                bean -> candidates.contains(bean.getProviderType().name()));
    }

    private static Set<DotName> classesWithHandlers(IndexView index) {
        Set<DotName> names = new HashSet<>();
        for (AnnotationInstance annotation : index.getAnnotations(ANNOTATION)) {
            DotName declaring = annotation.target().asMethod().declaringClass().name();
            names.add(declaring);
            index.getAllKnownSubclasses(declaring).stream()
                    .map(ClassInfo::name)
                    .forEach(names::add);
        }
        return names;
    }
}
