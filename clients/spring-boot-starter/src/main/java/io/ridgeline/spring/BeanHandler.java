package io.ridgeline.spring;

import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.group.ConsumerGroup;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Optional;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.ScopeNotActiveException;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;

/// A method with [ConsumerGroup], and the bean that has it.
///
/// @param beanClass the class behind any proxies
record BeanHandler(String beanName, Class<?> beanClass, Method method, ConsumerGroup group) {
    /// {@return whether it is another handler's method, or overrides that in the same bean}
    boolean isSameMethodAs(BeanHandler other) {
        return method.equals(other.method)
                || (beanName.equals(other.beanName) && implementsMethod(other.method));
    }

    /// @throws IllegalArgumentException if the signature or the annotation is wrong
    GroupMethod validated() {
        GroupMethod handler = new GroupMethod(beanClass, method, group);
        long count =
                MergedAnnotations.from(method).stream(ConsumerGroup.class)
                        .map(each -> each.synthesize())
                        .distinct()
                        .count();
        handler.require(
                count <= 1,
                "has %d of these annotations, expected one; give each group a method"
                        .formatted(count));
        return handler;
    }

    /// {@return an invoker that calls the method through the bean's proxy} Creates the bean.
    ///
    /// @throws IllegalArgumentException if such a call would not do the work before it returns
    GroupMethod.Invoker invoker(GroupMethod handler, ConfigurableListableBeanFactory beans) {
        requireActiveScope(handler, beans);
        Object bean = beans.getBean(beanName);
        handler.require(
                !hasAsyncAdvice(bean) && !hasEnabledAsync(beans),
                "must not be asynchronous: with @Async on it or its class, an event would count as"
                        + " handled before the method has run. For more threads, set concurrency");
        return GroupMethod.invoker(bean, invocable(handler, bean));
    }

    /// Behind a scoped proxy, each call would fail instead, and park its stream.
    private void requireActiveScope(GroupMethod handler, ConfigurableListableBeanFactory beans) {
        String target = ScopedProxyUtils.getTargetBeanName(beanName);
        if (!beans.containsBeanDefinition(target)) {
            return;
        }
        BeanDefinition definition = beans.getMergedBeanDefinition(target);
        if (definition.isSingleton() || definition.isPrototype()) {
            return;
        }
        try {
            beans.getBean(target);
        } catch (BeanCreationException e) {
            // Any other failure may pass before the first event.
            handler.require(
                    !(e instanceof ScopeNotActiveException),
                    "has a bean of the scope %s, which is not active on the threads of a group; make it a singleton"
                            .formatted(definition.getScope()));
        }
    }

    /// This also finds the application's own annotation of `@EnableAsync`.
    private boolean hasAsyncAdvice(Object bean) {
        return bean instanceof Advised advised
                && Arrays.stream(advised.getAdvisors())
                        .filter(it -> it.getAdvice() instanceof AsyncExecutionInterceptor)
                        .anyMatch(this::applies);
    }

    private boolean applies(Advisor advisor) {
        return !(advisor instanceof PointcutAdvisor selective)
                || (selective.getPointcut().getClassFilter().matches(beanClass)
                        && selective.getPointcut().getMethodMatcher().matches(method, beanClass));
    }

    /// AspectJ and scoped proxies hide the advice. Without `@EnableAsync`, `@Async` does nothing.
    private boolean hasEnabledAsync(ConfigurableListableBeanFactory beans) {
        return (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        || AnnotatedElementUtils.hasAnnotation(beanClass, Async.class))
                && (beans.containsBean(
                                TaskManagementConfigUtils.ASYNC_ANNOTATION_PROCESSOR_BEAN_NAME)
                        || beans.containsBean(
                                TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME));
    }

    private Method invocable(GroupMethod handler, Object bean) {
        if (Proxy.isProxyClass(bean.getClass())) {
            Optional<Method> exposed =
                    Arrays.stream(bean.getClass().getInterfaces())
                            .flatMap(type -> Arrays.stream(type.getMethods()))
                            .filter(this::implementsMethod)
                            .findFirst();
            handler.require(
                    exposed.isPresent(),
                    "is in no interface of its bean's proxy; add it to one, or set spring.aop.proxy-target-class=true");
            return exposed.orElseThrow();
        }
        if (AopUtils.isCglibProxy(bean)) {
            // The call would run on the proxy itself, without advice, and with null in all fields.
            handler.require(
                    !Modifier.isFinal(method.getModifiers()),
                    "must not be final, because its bean has a proxy");
            handler.require(
                    Modifier.isPublic(method.getModifiers())
                            || Modifier.isProtected(method.getModifiers())
                            || ClassUtils.getPackageName(method.getDeclaringClass())
                                    .equals(ClassUtils.getPackageName(beanClass)),
                    "must be public or protected, because its bean has a proxy in another package");
        }
        return AopUtils.selectInvocableMethod(method, bean.getClass());
    }

    private boolean implementsMethod(Method inherited) {
        return inherited.equals(method)
                || AopUtils.getMostSpecificMethod(inherited, beanClass).equals(method);
    }
}
