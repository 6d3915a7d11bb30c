package io.ridgeline.spring;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.spring.elsewhere.PackagePrivateHandler;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Profile;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.annotation.AliasFor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.web.context.annotation.RequestScope;

/// The beans of [ConventionsIT]. All handlers are members of the group `g`.
final class ConventionBeans {
    /// The streams of the handled events, and the ends of transactions.
    static final List<String> SEEN = new CopyOnWriteArrayList<>();

    private ConventionBeans() {}

    static void see(RecordedEvent event) {
        SEEN.add(event.stream());
    }

    interface Product {}

    static class Plain implements Product {
        @ConsumerGroup(name = "g", key = "book-1")
        public void on(RecordedEvent event) {
            see(event);
        }
    }

    static class Placeholders {
        @ConsumerGroup(
                name = "${group:g}",
                streamPrefixes = "${prefixes}",
                types = "${type:Lent}",
                key = "${key:book-2}")
        void on(RecordedEvent event) {
            see(event);
        }
    }

    static class Expressions {
        @ConsumerGroup(
                name = "#{'G'.toLowerCase()}",
                streamPrefixes = "#{'${prefixes}'.split(';')}",
                types = {"#{{'Lent', 'Lost'}}", "\\${literal}"})
        void on(RecordedEvent event) {
            see(event);
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ConsumerGroup(name = "g")
    @interface OnBook {
        @AliasFor(annotation = ConsumerGroup.class, attribute = "key")
        String value();
    }

    static class Composed {
        @OnBook("book-1")
        void on(RecordedEvent event) {
            see(event);
        }
    }

    static class AnnotatedTwice {
        @OnBook("book-1")
        @ConsumerGroup(name = "other")
        void on(RecordedEvent event) {}
    }

    static class Inheriting extends Plain {}

    static class Overriding extends Plain {
        @Override
        @ConsumerGroup(name = "g", key = "book-2")
        public void on(RecordedEvent event) {
            see(event);
        }
    }

    interface Handler {
        @ConsumerGroup(name = "g", key = "book-1")
        void on(RecordedEvent event);
    }

    static class Implementing implements Handler {
        @Override
        public void on(RecordedEvent event) {
            see(event);
        }
    }

    interface DefaultHandler {
        @ConsumerGroup(name = "g", key = "book-1")
        default void on(RecordedEvent event) {
            see(event);
        }
    }

    static class WithDefault implements DefaultHandler {}

    abstract static class Generic<E> {
        @ConsumerGroup(name = "g", key = "book-1")
        void on(List<? extends E> events) {
            events.forEach(event -> see((RecordedEvent) event));
        }
    }

    static class Specific extends Generic<RecordedEvent> {}

    static class Bridged implements Consumer<RecordedEvent> {
        @Override
        @Transactional
        @ConsumerGroup(name = "g", key = "book-1")
        public void accept(RecordedEvent event) {
            see(event);
        }
    }

    @EnableTransactionManagement
    static class Transactions {
        @Bean
        PlatformTransactionManager transactionManager() {
            return new AbstractPlatformTransactionManager() {
                @Override
                protected Object doGetTransaction() {
                    return this;
                }

                @Override
                protected void doBegin(Object transaction, TransactionDefinition definition) {}

                @Override
                protected void doCommit(DefaultTransactionStatus status) {
                    SEEN.add("commit");
                }

                @Override
                protected void doRollback(DefaultTransactionStatus status) {
                    SEEN.add("rollback");
                }
            };
        }
    }

    @Transactional
    static class FailsOnce {
        @ConsumerGroup(name = "g", key = "book-1")
        void on(RecordedEvent event) {
            if (SEEN.isEmpty()) {
                throw new IllegalStateException("the first attempt");
            }
            see(event);
        }
    }

    @Transactional
    static class BehindInterface extends Implementing {
        @Override
        public void on(RecordedEvent event) {
            see(event);
        }
    }

    @Transactional
    static class BesideInterface extends Plain implements Runnable {
        @Override
        public void run() {}
    }

    static class FinalMethod {
        @Transactional
        @ConsumerGroup(name = "g", key = "book-1")
        public final void on(RecordedEvent event) {
            see(event);
        }
    }

    @EnableAsync
    static class AsyncEnabled {}

    static class AsyncMethod {
        @Async
        @ConsumerGroup(name = "g", key = "book-1")
        void on(RecordedEvent event) {
            see(event);
        }
    }

    @Async
    static class AsyncClass {
        @ConsumerGroup(name = "g")
        void on(RecordedEvent event) {}
    }

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class ScopedAsync extends AsyncMethod {}

    static class AsyncNeighbour {
        @ConsumerGroup(name = "g", key = "book-1")
        void on(RecordedEvent event) {
            see(event);
        }

        @Async
        void other() {}
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Background {}

    @EnableAsync(annotation = Background.class)
    static class BackgroundEnabled {}

    static class InBackground {
        @Background
        @ConsumerGroup(name = "g")
        void on(RecordedEvent event) {}
    }

    @Lazy
    static class LazyBean extends Plain {}

    /// Tells its instances apart.
    @Scope("prototype")
    static class Prototype {
        private int calls;

        @ConsumerGroup(name = "g", streamPrefixes = "book-")
        void on(RecordedEvent event) {
            SEEN.add("call " + ++calls);
        }
    }

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class ProxiedPrototype extends Prototype {}

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.INTERFACES)
    static class ScopedByInterface extends Bridged {}

    @RequestScope
    static class PerRequest extends Plain {}

    @Profile("worker")
    static class InProfile extends Plain {}

    @ConditionalOnProperty("worker")
    static class Conditional extends Plain {}

    static class BeanMethod {
        @Bean
        Object handler() {
            return new Plain();
        }
    }

    static class TwoBeanMethods extends BeanMethod {
        @Bean
        Object secondHandler() {
            return new Plain();
        }
    }

    static class OwnProxy {
        @Bean
        Object handler() {
            return new ProxyFactory(new Bridged()).getProxy();
        }
    }

    static class LazyBeanMethod {
        @Bean
        @Lazy
        Object handler() {
            return new Plain();
        }
    }

    /// The definitions name a class whose handler the instances override.
    static class PrototypeOfSubclass {
        @Bean
        @Scope("prototype")
        Handler handler() {
            return new Implementing();
        }
    }

    static class HiddenOverride {
        @Bean
        @Lazy
        Plain handler() {
            return new Overriding();
        }
    }

    static class FromOtherPackage extends PackagePrivateHandler {
        @Transactional
        public void other() {}
    }

    static class PlainFactory implements FactoryBean<Object> {
        @Override
        public Object getObject() {
            return new Plain();
        }

        @Override
        public Class<?> getObjectType() {
            return Plain.class;
        }
    }

    static class VagueFactory extends PlainFactory {
        @Override
        public Class<?> getObjectType() {
            return Product.class;
        }
    }

    record UserOfProduct(Product product) {}

    static class HandlingFactory extends Plain implements FactoryBean<String> {
        @Override
        public String getObject() {
            return "product";
        }

        @Override
        public Class<?> getObjectType() {
            return String.class;
        }
    }

    /// The target and its proxy are both beans.
    static class TargetAndProxy {
        @Bean
        Bridged target() {
            return new Bridged();
        }

        @Bean
        Object proxy(Bridged target) {
            return new ProxyFactory(target).getProxy();
        }
    }
}
