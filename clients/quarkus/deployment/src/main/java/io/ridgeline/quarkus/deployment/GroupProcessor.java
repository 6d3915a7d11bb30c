package io.ridgeline.quarkus.deployment;

import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.arc.deployment.AutoAddScopeBuildItem;
import io.quarkus.arc.deployment.BeanArchiveIndexBuildItem;
import io.quarkus.arc.deployment.BeanDiscoveryFinishedBuildItem;
import io.quarkus.arc.deployment.CustomScopeAnnotationsBuildItem;
import io.quarkus.arc.deployment.SyntheticBeanBuildItem;
import io.quarkus.arc.deployment.TransformedAnnotationsBuildItem;
import io.quarkus.arc.deployment.UnremovableBeanBuildItem;
import io.quarkus.arc.processor.BeanInfo;
import io.quarkus.arc.processor.BuiltinScope;
import io.quarkus.arc.processor.DotNames;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.annotations.ExecutionTime;
import io.quarkus.deployment.annotations.Record;
import io.quarkus.deployment.builditem.CombinedIndexBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.quarkus.deployment.execannotations.ExecutionModelAnnotationsAllowedBuildItem;
import io.quarkus.deployment.execannotations.ExecutionModelAnnotationsConfig;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.quarkus.GroupBeans;
import io.ridgeline.quarkus.GroupLifecycle;
import io.ridgeline.quarkus.GroupRecorder;
import io.ridgeline.quarkus.HandlerProblems;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jboss.jandex.ClassInfo;
import org.jboss.jandex.DotName;
import org.jboss.jandex.MethodInfo;
import org.jboss.jandex.Type;

/// Finds the methods with [ConsumerGroup], and fails the build if one is invalid, or would never be
/// called.
final class GroupProcessor {
    @BuildStep
    AdditionalBeanBuildItem lifecycle() {
        return AdditionalBeanBuildItem.unremovableOf(GroupLifecycle.class);
    }

    @BuildStep
    AutoAddScopeBuildItem defaultScope() {
        return AutoAddScopeBuildItem.builder()
                .anyMethodMatches(method -> method.hasAnnotation(HandlerIndex.ANNOTATION))
                .and((type, annotations, index) ->
                        !new HandlerIndex(index).hasProducer(type.name()))
                .defaultScope(BuiltinScope.SINGLETON)
                .reason("it handles a consumer group")
                .build();
    }

    /// Allows `@Blocking`. [ThreadAnnotations] explains why the others do not apply.
    @BuildStep
    ExecutionModelAnnotationsAllowedBuildItem entryPoints(CombinedIndexBuildItem index) {
        HandlerIndex handlers = new HandlerIndex(index.getComputingIndex());
        return new ExecutionModelAnnotationsAllowedBuildItem(method ->
                handlers.handlersOf(method.declaringClass().name()).stream()
                        .anyMatch(handler ->
                                handler.name().equals(method.name())
                                        && handler.parametersCount() == method.parametersCount()));
    }

    @BuildStep
    @Record(ExecutionTime.STATIC_INIT)
    SyntheticBeanBuildItem handlers(
            CombinedIndexBuildItem combined,
            BeanArchiveIndexBuildItem beanArchives,
            BeanDiscoveryFinishedBuildItem discovered,
            TransformedAnnotationsBuildItem annotations,
            CustomScopeAnnotationsBuildItem scopes,
            ExecutionModelAnnotationsConfig executionModel,
            GroupRecorder recorder,
            BuildProducer<ReflectiveClassBuildItem> reflection)
            throws ClassNotFoundException {
        HandlerProblems problems = new HandlerProblems();
        ThreadAnnotations threads = new ThreadAnnotations(executionModel.detectionMode(), problems);
        HandlerIndex ofBeans = new HandlerIndex(beanArchives.getIndex());
        Map<String, Class<?>> classes = new TreeMap<>();
        Set<DotName> used = new HashSet<>();
        List<GroupMethod> all = new ArrayList<>();
        for (BeanInfo bean : discovered.getBeans()) {
            if (!hasHandlers(bean, ofBeans)) {
                continue;
            }
            Class<?> type =
                    Thread.currentThread()
                            .getContextClassLoader()
                            .loadClass(bean.getProviderType().name().toString());
            classes.put(bean.getIdentifier(), type);
            for (Class<?> each : GroupBeans.hierarchyOf(type)) {
                used.add(DotName.createSimple(each));
                reflection.produce(ReflectiveClassBuildItem.builder(each).methods().build());
            }
            GroupBeans.annotatedMethods(type)
                    .forEach((method, implementation) -> {
                        threads.check(type, method, implementation);
                        problems.check(() -> all.add(GroupBeans.handler(type, method)));
                    });
        }
        problems.check(() -> GroupMethod.requireDistinctGroups(all));
        HandlerIndex index = new HandlerIndex(combined.getIndex());
        addUnused(index, used, type -> isSwitchedOff(type, index, annotations, scopes), problems);
        problems.throwIfAny();
        return SyntheticBeanBuildItem.configure(GroupBeans.class)
                .scope(Singleton.class)
                .supplier(recorder.beans(classes))
                .done();
    }

    private static boolean hasHandlers(BeanInfo bean, HandlerIndex index) {
        Type type = bean.getProviderType();
        return (type.kind() == Type.Kind.CLASS || type.kind() == Type.Kind.PARAMETERIZED_TYPE)
                && !index.handlersOf(type.name()).isEmpty();
    }

    /// @param used the classes and supertypes of all beans with handlers
    private static void addUnused(
            HandlerIndex index,
            Set<DotName> used,
            Predicate<ClassInfo> isSwitchedOff,
            HandlerProblems problems) {
        for (DotName composed : index.composedAnnotations()) {
            problems.add(
                    "@%s has @ConsumerGroup, but Quarkus does not compose annotations; put @ConsumerGroup on the methods"
                            .formatted(composed));
        }
        for (MethodInfo method : index.handlers()) {
            ClassInfo declaring = method.declaringClass();
            if (!used.contains(declaring.name())) {
                index.concreteClassesOf(declaring).stream()
                        .filter(isSwitchedOff.negate())
                        .forEach(type ->
                                problems.add(
                                        "@ConsumerGroup method %s.%s belongs to no bean. Make %s a top-level or static class with a scope and a constructor to inject, or give it a producer, or else @Vetoed"
                                                .formatted(
                                                        declaring.name(),
                                                        method.name(),
                                                        type.name())));
            }
        }
    }

    /// {@return whether a class is no bean on purpose} Conditions such as `@IfBuildProfile` veto
    /// it. With a scope, only the configuration or an unselected `@Alternative` can remove it.
    private static boolean isSwitchedOff(
            ClassInfo type,
            HandlerIndex index,
            TransformedAnnotationsBuildItem annotations,
            CustomScopeAnnotationsBuildItem scopes) {
        return annotations.hasAnnotation(type, DotNames.VETOED)
                || index.hasProducer(type.name())
                || (HandlerIndex.canBeBean(type)
                        && scopes.isScopeIn(annotations.getAnnotations(type)));
    }

    /// Nothing injects a bean that only handles events.
    @BuildStep
    UnremovableBeanBuildItem unremovable(BeanArchiveIndexBuildItem beanArchives) {
        HandlerIndex index = new HandlerIndex(beanArchives.getIndex());
        return new UnremovableBeanBuildItem(bean -> hasHandlers(bean, index));
    }
}
