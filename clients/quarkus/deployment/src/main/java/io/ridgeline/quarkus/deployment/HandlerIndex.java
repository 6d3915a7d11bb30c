package io.ridgeline.quarkus.deployment;

import io.quarkus.arc.processor.BuiltinScope;
import io.quarkus.arc.processor.DotNames;
import io.ridgeline.adapter.group.ConsumerGroup;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jboss.jandex.AnnotationInstance;
import org.jboss.jandex.AnnotationTarget;
import org.jboss.jandex.ClassInfo;
import org.jboss.jandex.DotName;
import org.jboss.jandex.IndexView;
import org.jboss.jandex.MethodInfo;
import org.jspecify.annotations.Nullable;

/// Answers questions about [ConsumerGroup] from the index of the application.
record HandlerIndex(IndexView index) {
    static final DotName ANNOTATION = DotName.createSimple(ConsumerGroup.class);

    /// {@return the annotated methods of a type and of its supertypes}
    List<MethodInfo> handlersOf(DotName type) {
        List<MethodInfo> found = new ArrayList<>();
        addHandlers(type, new HashSet<>(), found);
        return found;
    }

    private void addHandlers(@Nullable DotName name, Set<DotName> seen, List<MethodInfo> found) {
        ClassInfo type =
                name == null || name.toString().startsWith("java.") || !seen.add(name)
                        ? null
                        : index.getClassByName(name);
        if (type != null) {
            methodsAmong(type.annotations(ANNOTATION)).forEach(found::add);
            addHandlers(type.superName(), seen, found);
            type.interfaceNames().forEach(each -> addHandlers(each, seen, found));
        }
    }

    /// {@return all annotated methods}
    List<MethodInfo> handlers() {
        return methodsAmong(index.getAnnotations(ANNOTATION)).toList();
    }

    private static Stream<MethodInfo> methodsAmong(Collection<AnnotationInstance> annotations) {
        return annotations.stream()
                .map(AnnotationInstance::target)
                .filter(target -> target.kind() == AnnotationTarget.Kind.METHOD)
                .map(AnnotationTarget::asMethod);
    }

    /// {@return the annotations that are annotated themselves}
    List<DotName> composedAnnotations() {
        return index.getAnnotations(ANNOTATION).stream()
                .map(AnnotationInstance::target)
                .filter(target -> target.kind() == AnnotationTarget.Kind.CLASS)
                .map(target -> target.asClass().name())
                .toList();
    }

    /// {@return the classes that can have instances of a type}
    List<ClassInfo> concreteClassesOf(ClassInfo type) {
        Collection<ClassInfo> below =
                type.isInterface()
                        ? index.getAllKnownImplementations(type.name())
                        : index.getAllKnownSubclasses(type.name());
        return Stream.concat(Stream.of(type), below.stream())
                .filter(each -> !each.isInterface() && !each.isAbstract())
                .toList();
    }

    /// {@return whether a producer returns a class} In Quarkus, a scope implies `@Produces`.
    boolean hasProducer(DotName type) {
        return Stream.concat(
                        Stream.of(DotNames.PRODUCES),
                        Stream.of(BuiltinScope.values()).map(BuiltinScope::getName))
                .flatMap(annotation -> index.getAnnotations(annotation).stream())
                .map(AnnotationInstance::target)
                .anyMatch(target ->
                        switch (target.kind()) {
                            case METHOD -> target.asMethod().returnType().name().equals(type);
                            case FIELD -> target.asField().type().name().equals(type);
                            default -> false;
                        });
    }

    /// {@return whether the container can construct a class} It passes over the others silently.
    static boolean canBeBean(ClassInfo type) {
        boolean isInner =
                type.nestingType() != ClassInfo.NestingType.TOP_LEVEL
                        && !(type.nestingType() == ClassInfo.NestingType.INNER
                                && Modifier.isStatic(type.flags()));
        return !isInner
                && !type.isEnum()
                && (type.hasNoArgsConstructor()
                        || type.constructors().size() == 1
                        || type.constructors().stream()
                                .anyMatch(each -> each.hasAnnotation(DotNames.INJECT)));
    }
}
