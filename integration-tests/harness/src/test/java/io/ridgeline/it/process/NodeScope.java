package io.ridgeline.it.process;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/// Knows whether the running test asks for [Processes], and fails a class that leaves a node
/// running, which would take processors from all later ones. JUnit applies it to every test.
public final class NodeScope
        implements TestInstancePreConstructCallback,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback {
    private static final Set<NodeRun> STARTED = ConcurrentHashMap.newKeySet();

    private static volatile boolean wantsProcesses;
    private static volatile boolean isOfCi;

    /// {@return whether the running test or its class has the annotation}
    static boolean wantsProcesses() {
        return wantsProcesses;
    }

    /// {@return whether `./mvnw verify` leaves the running test out}
    static boolean isOfCi() {
        return isOfCi;
    }

    /// Notes a node that must have ended when its class does.
    static NodeRun track(NodeRun node) {
        STARTED.add(node);
        return node;
    }

    private static void enter(ExtensionContext context) {
        boolean isAnnotated = false;
        for (Optional<ExtensionContext> each = Optional.of(context);
                each.isPresent();
                each = each.get().getParent()) {
            isAnnotated |= AnnotationSupport.isAnnotated(each.get().getElement(), Processes.class);
        }
        wantsProcesses = isAnnotated;
        isOfCi = context.getTags().contains("ci") || context.getTags().contains("long");
    }

    /// The fields of a test's instance may start nodes.
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void preConstructTestInstance(
            TestInstanceFactoryContext test, ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
        if (context.getEnclosingTestClasses().isEmpty()) {
            // The store is closed after all other callbacks.
            context.getStore(ExtensionContext.Namespace.create(NodeScope.class))
                    .put("check", (AutoCloseable) NodeScope::requireAllEnded);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
        if (wantsProcesses
                && STARTED.stream()
                        .anyMatch(node -> node instanceof EmbeddedRun && node.isRunning())) {
            throw new AssertionError(
                    "the class shares a node that runs in this JVM; put @Processes on the class");
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        context.getParent().ifPresent(NodeScope::enter);
    }

    private static void requireAllEnded() {
        List<NodeRun> left = STARTED.stream().filter(NodeRun::isRunning).toList();
        STARTED.clear();
        left.forEach(NodeRun::kill);
        if (!left.isEmpty()) {
            throw new AssertionError("the class has left nodes running: " + left);
        }
    }
}
