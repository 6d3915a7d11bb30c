package io.ridgeline.testkit;

import io.ridgeline.client.RidgelineClient;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/// Gives the application context of a [RidgelineTest] a store of its own. Spring's test framework
/// finds this class in `spring.factories`.
final class SpringTestStore implements ContextCustomizerFactory {
    private static final String STORE = "ridgelineTestStore";
    private static final String STARTER_PACKAGE = "io.ridgeline.spring";
    private static final String CLOCK = "ridgelineTestClock";

    static TestStore of(ExtensionContext test) {
        return SpringExtension.getApplicationContext(test).getBean(STORE, TestStore.class);
    }

    /// Starts the projections, processes and groups of a test's context, if they are paused.
    ///
    /// @return pauses them again. Cached contexts have different stores, but may share a database,
    ///   and Spring 6 lets all of them run
    static Runnable resume(ExtensionContext test) {
        List<SmartLifecycle> own =
                SpringExtension.getApplicationContext(test)
                        .getBeansOfType(SmartLifecycle.class, false, false)
                        .values()
                        .stream()
                        .filter(bean -> bean.getClass().getPackageName().equals(STARTER_PACKAGE))
                        .sorted(Comparator.comparingInt(SmartLifecycle::getPhase))
                        .toList();
        own.stream()
                .filter(bean -> bean.isAutoStartup() && !bean.isRunning())
                .forEach(SmartLifecycle::start);
        return () -> {
            for (int i = own.size() - 1; i >= 0; i--) {
                if (own.get(i).isRunning()) {
                    own.get(i).stop();
                }
            }
        };
    }

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        RidgelineTest test =
                TestContextAnnotationUtils.findMergedAnnotation(testClass, RidgelineTest.class);
        return test == null ? null : new Customizer(StoreSettings.of(test));
    }

    /// Tests with equal customizers share their context.
    private record Customizer(StoreSettings settings) implements ContextCustomizer {
        @Override
        public void customizeContext(
                ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            DefaultListableBeanFactory beans =
                    (DefaultListableBeanFactory) context.getBeanFactory();
            TestStore store = settings.start();
            // The first one to be registered is the last one to be destroyed.
            beans.registerDisposableBean(STORE, store::close);
            beans.registerSingleton(STORE, store);
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(
                            new MapPropertySource(
                                    STORE,
                                    Map.of(
                                            "ridgeline.servers",
                                            store.servers(),
                                            "ridgeline.local.enabled",
                                            "false")));
            addClock(beans, store);
            context.addBeanFactoryPostProcessor(Customizer::demoteOtherClocks);
            beans.addBeanPostProcessor(
                    new BeanPostProcessor() {
                        @Override
                        public Object postProcessBeforeInitialization(Object bean, String name) {
                            return bean instanceof RidgelineClient client
                                    ? store.attach(client)
                                    : bean;
                        }
                    });
        }

        private static void addClock(BeanDefinitionRegistry beans, TestStore store) {
            RootBeanDefinition clock = new RootBeanDefinition(Clock.class, store::clock);
            clock.setPrimary(true);
            beans.registerBeanDefinition(CLOCK, clock);
        }

        private static void demoteOtherClocks(ConfigurableListableBeanFactory beans) {
            for (String name : beans.getBeanNamesForType(Clock.class, true, false)) {
                if (!name.equals(CLOCK) && beans.containsBeanDefinition(name)) {
                    beans.getBeanDefinition(name).setPrimary(false);
                }
            }
        }
    }
}
