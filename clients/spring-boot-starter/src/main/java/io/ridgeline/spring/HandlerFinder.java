package io.ridgeline.spring;

import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.group.ConsumerGroup;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ClassUtils;

/// Finds the methods with [ConsumerGroup]. The definition of a bean may only name a supertype, as
/// with a `@Bean` method or a [FactoryBean], so it also looks at each instance. Thread-safe.
final class HandlerFinder implements BeanPostProcessor {
    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, Map<Method, ConsumerGroup>> methodsByClass =
            new ConcurrentHashMap<>();
    private final Queue<BeanHandler> ofInstances = new ConcurrentLinkedQueue<>();
    private final Queue<BeanHandler> handled = new ConcurrentLinkedQueue<>();

    /// The objects behind the singletons with handlers and behind their proxies, by the bean's
    /// name.
    private final Map<String, Object> targets = new ConcurrentHashMap<>();

    private volatile boolean isFinished;

    HandlerFinder(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // Spring also initializes objects that are not beans, such as tests.
        if (!beans.containsBeanDefinition(name)) {
            return bean;
        }
        String reference =
                ScopedProxyUtils.isScopedTarget(name)
                        ? ScopedProxyUtils.getOriginalBeanName(name)
                        : name;
        for (BeanHandler found :
                handlersOf(
                        bean instanceof FactoryBean<?> ? factoryOf(reference) : reference,
                        AopProxyUtils.ultimateTargetClass(bean))) {
            if (beans.getMergedBeanDefinition(name).isSingleton()) {
                noteTarget(found.beanName(), bean);
            }
            if (!isFinished) {
                ofInstances.add(found);
            } else if (isNew(found)) {
                throw hiddenClass(found);
            }
        }
        return bean;
    }

    private void noteTarget(String name, Object bean) {
        if (!(bean instanceof Advised)) {
            targets.put(name, bean);
            return;
        }
        Object target = AopProxyUtils.getSingletonTarget(bean);
        if (target != null) {
            noteTarget(name, target);
        }
    }

    /// Passes on each handler once. Later instances must not have further ones.
    ///
    /// @param action may create beans
    void forEach(Consumer<BeanHandler> action) {
        for (String name : names()) {
            for (BeanHandler found : handlersOf(name, definedClass(name))) {
                handled.add(found);
                action.accept(found);
            }
        }
        for (BeanHandler found = ofInstances.poll(); found != null; found = ofInstances.poll()) {
            if (isNew(found)) {
                handled.add(found);
                action.accept(found);
            }
        }
        isFinished = true;
    }

    /// A bean and a proxy of it, or several instances of a prototype, have one handler.
    ///
    /// @throws IllegalArgumentException if an instance contradicts the class in its definition
    private boolean isNew(BeanHandler found) {
        List<BeanHandler> same =
                handled.stream()
                        .filter(it -> found.isSameMethodAs(it) && !haveOwnTargets(found, it))
                        .toList();
        if (!same.isEmpty() && same.stream().noneMatch(it -> it.group().equals(found.group()))) {
            throw hiddenClass(found);
        }
        return same.isEmpty();
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean haveOwnTargets(BeanHandler one, BeanHandler other) {
        Object own = targets.get(one.beanName());
        Object others = targets.get(other.beanName());
        return own != null && others != null && own != others;
    }

    private static IllegalArgumentException hiddenClass(BeanHandler found) {
        return new IllegalArgumentException(
                "%s cannot be used, because the definition of the bean %s hides its class. Declare that class as the return type of the @Bean method, or as the object type of the FactoryBean"
                        .formatted(GroupMethod.describe(found.method()), found.beanName()));
    }

    private Set<String> names() {
        Set<String> names = new LinkedHashSet<>(List.of(beans.getBeanNamesForType(Object.class)));
        names.addAll(List.of(beans.getBeanNamesForType(FactoryBean.class)));
        names.removeIf(ScopedProxyUtils::isScopedTarget);
        return names;
    }

    private static String factoryOf(String name) {
        return BeanFactory.FACTORY_BEAN_PREFIX + name;
    }

    private @Nullable Class<?> definedClass(String name) {
        if (name.startsWith(BeanFactory.FACTORY_BEAN_PREFIX)) {
            return beans.getType(name);
        }
        String target = ScopedProxyUtils.getTargetBeanName(name);
        return AutoProxyUtils.determineTargetClass(
                beans, beans.containsBeanDefinition(target) ? target : name);
    }

    private List<BeanHandler> handlersOf(String name, @Nullable Class<?> type) {
        if (type == null || !AnnotationUtils.isCandidateClass(type, ConsumerGroup.class)) {
            return List.of();
        }
        Class<?> own = ClassUtils.getUserClass(type);
        return methodsByClass
                .computeIfAbsent(own, HandlerFinder::annotatedMethods)
                .entrySet()
                .stream()
                .map(each -> new BeanHandler(name, own, each.getKey(), each.getValue()))
                .toList();
    }

    private static Map<Method, ConsumerGroup> annotatedMethods(Class<?> type) {
        try {
            return MethodIntrospector.selectMethods(
                    type,
                    (MethodIntrospector.MetadataLookup<ConsumerGroup>)
                            method ->
                                    AnnotatedElementUtils.findMergedAnnotation(
                                            method, ConsumerGroup.class));
        } catch (IllegalStateException e) {
            // The methods of a library's bean may name classes of an absent, optional dependency.
            if (!(e.getCause() instanceof LinkageError)) {
                throw e;
            }
            if (classFilesHaveHandlers(type)) {
                throw new IllegalArgumentException(
                        "cannot read the @ConsumerGroup methods of %s: %s"
                                .formatted(type.getName(), e.getCause()),
                        e);
            }
            return Map.of();
        }
    }

    private static boolean classFilesHaveHandlers(@Nullable Class<?> type) {
        if (type == null || type == Object.class) {
            return false;
        }
        try {
            return new SimpleMetadataReaderFactory(type.getClassLoader())
                            .getMetadataReader(type.getName())
                            .getAnnotationMetadata()
                            .hasAnnotatedMethods(ConsumerGroup.class.getName())
                    || classFilesHaveHandlers(type.getSuperclass());
        } catch (IOException e) {
            // A generated class has no file.
            return classFilesHaveHandlers(type.getSuperclass());
        }
    }
}
