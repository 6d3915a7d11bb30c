package io.ridgeline.testkit;

import io.ridgeline.client.RidgelineClient;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/// Implements [RidgelineTest] for JUnit.
final class TestStoreExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(TestStoreExtension.class);

    private static final String PAUSE = "pause";

    /// The owner of a store. The classes of a framework are loaded only if a test uses it.
    private enum Owner {
        JUNIT,
        SPRING,
        QUARKUS;

        /// A nested class has the extensions of the classes around it.
        static Owner of(ExtensionContext test) {
            List<String> extensions =
                    outwards(test)
                            .flatMap(each -> each.getTestClass().stream())
                            .flatMap(each ->
                                    AnnotationSupport.findRepeatableAnnotations(
                                            each, ExtendWith.class)
                                            .stream())
                            .flatMap(each -> Stream.of(each.value()))
                            .map(Class::getName)
                            .toList();
            if (extensions.contains(
                    "org.springframework.test.context.junit.jupiter.SpringExtension")) {
                return SPRING;
            }
            return extensions.contains("io.quarkus.test.junit.QuarkusTestExtension")
                    ? QUARKUS
                    : JUNIT;
        }
    }

    /// The innermost class around a test that has the annotation.
    private record Annotated(ExtensionContext context, RidgelineTest test) {
        static Annotated around(ExtensionContext inner) {
            return outwards(inner)
                    .flatMap(each ->
                            AnnotationSupport.findAnnotation(each.getElement(), RidgelineTest.class)
                                    .map(test -> new Annotated(each, test))
                                    .stream())
                    .findFirst()
                    .orElseThrow(() ->
                            new ExtensionConfigurationException("the test has no @RidgelineTest"));
        }

        /// {@return the store that this extension has started}
        Optional<TestStore> own() {
            return Optional.ofNullable(
                    context.getStore(NAMESPACE).get(context.getUniqueId(), TestStore.class));
        }

        /// A framework is asked each time, since it may replace its application between tests.
        TestStore store(ExtensionContext inner) {
            return switch (Owner.of(inner)) {
                case SPRING -> SpringTestStore.of(inner);
                case QUARKUS -> QuarkusTestStore.of(StoreSettings.of(test));
                case JUNIT -> own().orElseGet(this::start);
            };
        }

        private TestStore start() {
            TestStore store = StoreSettings.of(test).start();
            context.getStore(NAMESPACE).put(context.getUniqueId(), store);
            return store;
        }

        void resumeSpring(ExtensionContext inner) {
            if (Owner.of(inner) == Owner.SPRING) {
                context.getStore(NAMESPACE)
                        .put(List.of(PAUSE, context.getUniqueId()), SpringTestStore.resume(inner));
            }
        }

        void makeEmpty(ExtensionContext inner) {
            if (Owner.of(inner) == Owner.JUNIT) {
                own().ifPresent(TestStore::reset);
            } else {
                resumeSpring(inner);
                store(inner).reset();
            }
        }
    }

    /// {@return a context and those around it}
    private static Stream<ExtensionContext> outwards(ExtensionContext inner) {
        return Stream.iterate(
                        Optional.of(inner), Optional::isPresent, each -> each.get().getParent())
                .map(Optional::get);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Annotated annotated = Annotated.around(context);
        if (annotated.context().equals(context) && !annotated.test().resetEachTest()) {
            annotated.makeEmpty(context);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Annotated annotated = Annotated.around(context);
        if (annotated.test().resetEachTest()) {
            annotated.makeEmpty(context);
        } else {
            // A nested class may have paused the same context.
            annotated.resumeSpring(context);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Runnable pause =
                context.getStore(NAMESPACE)
                        .remove(List.of(PAUSE, context.getUniqueId()), Runnable.class);
        if (pause != null) {
            pause.run();
        }
        TestStore own = context.getStore(NAMESPACE).remove(context.getUniqueId(), TestStore.class);
        if (own != null) {
            own.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return (type == TestStore.class || type == RidgelineClient.class || type == Clock.class)
                && !isInjectedByFramework(parameter, context);
    }

    /// JUnit refuses a parameter that two extensions support.
    private static boolean isInjectedByFramework(
            ParameterContext parameter, ExtensionContext context) {
        return Owner.of(context) != Owner.JUNIT
                && (parameter.getDeclaringExecutable() instanceof Constructor<?>
                        || Stream.of(parameter.getParameter().getAnnotations())
                                .map(Annotation::annotationType)
                                .anyMatch(
                                        each -> each.getName().startsWith("org.springframework.")));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        TestStore store = Annotated.around(context).store(context);
        Class<?> type = parameter.getParameter().getType();
        if (type == TestStore.class) {
            return store;
        }
        return type == Clock.class ? store.clock() : store.client();
    }
}
