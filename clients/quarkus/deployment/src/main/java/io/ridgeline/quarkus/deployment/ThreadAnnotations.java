package io.ridgeline.quarkus.deployment;

import io.quarkus.deployment.execannotations.ExecutionModelAnnotationsConfig.Mode;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.quarkus.HandlerProblems;
import io.smallrye.common.annotation.NonBlocking;
import io.smallrye.common.annotation.RunOnVirtualThread;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/// Checks the annotations that would move a handler to another thread. It always runs on a thread
/// of its member, which may block.
///
/// @param mode the application's setting for misplaced annotations of the execution model
record ThreadAnnotations(Mode mode, HandlerProblems problems) {
    private static final Logger LOG = Logger.getLogger(ThreadAnnotations.class);

    private static final List<Class<? extends Annotation>> OTHER_THREADS =
            List.of(NonBlocking.class, RunOnVirtualThread.class);

    /// By name, since fault tolerance is optional.
    private static final Set<String> ASYNCHRONOUS =
            Set.of(
                    "org.eclipse.microprofile.faulttolerance.Asynchronous",
                    "io.smallrye.faulttolerance.api.AsynchronousNonBlocking");

    private static final String REASON =
            "it runs on a thread of its group, which may block. For more threads, set concurrency";

    /// @param implementation the annotated method, or the one that overrides it
    void check(Class<?> beanClass, Method annotated, Method implementation) {
        String handler = GroupMethod.describe(annotated);
        if (Stream.<AnnotatedElement>of(implementation, beanClass)
                .flatMap(element -> Arrays.stream(element.getAnnotations()))
                .anyMatch(each -> ASYNCHRONOUS.contains(each.annotationType().getName()))) {
            problems.add(
                    handler
                            + " must not be @Asynchronous: an event counts as handled when the method returns. For more threads, set concurrency");
        }
        for (Class<? extends Annotation> type : OTHER_THREADS) {
            String name = type.getSimpleName();
            if (annotated.isAnnotationPresent(type) || implementation.isAnnotationPresent(type)) {
                report("%s must not have @%s: %s".formatted(handler, name, REASON));
            } else if (beanClass.isAnnotationPresent(type) && mode != Mode.DISABLED) {
                // The class may need it for its other methods, such as those of a REST resource.
                LOG.warn(
                        "%s does not follow @%s of its class: %s".formatted(handler, name, REASON));
            }
        }
    }

    private void report(String message) {
        if (mode == Mode.FAIL) {
            problems.add(message);
        } else if (mode == Mode.WARN) {
            LOG.warn(message);
        }
    }
}
