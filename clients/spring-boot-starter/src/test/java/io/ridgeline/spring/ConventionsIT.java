package io.ridgeline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.adapter.testing.TestNode;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.spring.ConventionBeans.AnnotatedTwice;
import io.ridgeline.spring.ConventionBeans.AsyncClass;
import io.ridgeline.spring.ConventionBeans.AsyncEnabled;
import io.ridgeline.spring.ConventionBeans.AsyncMethod;
import io.ridgeline.spring.ConventionBeans.AsyncNeighbour;
import io.ridgeline.spring.ConventionBeans.BackgroundEnabled;
import io.ridgeline.spring.ConventionBeans.BeanMethod;
import io.ridgeline.spring.ConventionBeans.BehindInterface;
import io.ridgeline.spring.ConventionBeans.BesideInterface;
import io.ridgeline.spring.ConventionBeans.Bridged;
import io.ridgeline.spring.ConventionBeans.Composed;
import io.ridgeline.spring.ConventionBeans.Conditional;
import io.ridgeline.spring.ConventionBeans.Expressions;
import io.ridgeline.spring.ConventionBeans.FailsOnce;
import io.ridgeline.spring.ConventionBeans.FinalMethod;
import io.ridgeline.spring.ConventionBeans.FromOtherPackage;
import io.ridgeline.spring.ConventionBeans.HandlingFactory;
import io.ridgeline.spring.ConventionBeans.HiddenOverride;
import io.ridgeline.spring.ConventionBeans.Implementing;
import io.ridgeline.spring.ConventionBeans.InBackground;
import io.ridgeline.spring.ConventionBeans.InProfile;
import io.ridgeline.spring.ConventionBeans.Inheriting;
import io.ridgeline.spring.ConventionBeans.LazyBean;
import io.ridgeline.spring.ConventionBeans.LazyBeanMethod;
import io.ridgeline.spring.ConventionBeans.Overriding;
import io.ridgeline.spring.ConventionBeans.OwnProxy;
import io.ridgeline.spring.ConventionBeans.PerRequest;
import io.ridgeline.spring.ConventionBeans.Placeholders;
import io.ridgeline.spring.ConventionBeans.Plain;
import io.ridgeline.spring.ConventionBeans.PlainFactory;
import io.ridgeline.spring.ConventionBeans.Prototype;
import io.ridgeline.spring.ConventionBeans.PrototypeOfSubclass;
import io.ridgeline.spring.ConventionBeans.ProxiedPrototype;
import io.ridgeline.spring.ConventionBeans.ScopedAsync;
import io.ridgeline.spring.ConventionBeans.ScopedByInterface;
import io.ridgeline.spring.ConventionBeans.Specific;
import io.ridgeline.spring.ConventionBeans.TargetAndProxy;
import io.ridgeline.spring.ConventionBeans.Transactions;
import io.ridgeline.spring.ConventionBeans.TwoBeanMethods;
import io.ridgeline.spring.ConventionBeans.UserOfProduct;
import io.ridgeline.spring.ConventionBeans.VagueFactory;
import io.ridgeline.spring.ConventionBeans.WithDefault;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.OverridingClassLoader;
import org.springframework.web.context.request.RequestScope;

/// Each of Spring's conventions for annotated methods either applies to [ConsumerGroup], or fails
/// the start.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConventionsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String ASYNC = "on must not be asynchronous";

    private final TestNode node = TestNode.start(null);
    private final RidgelineClient client = RidgelineClient.connect(node.servers());

    ConventionsIT() {
        client.append("book-1").event("Lent", "{}").send();
        client.append("book-2").event("Lent", "{}").send();
        client.append("member-1").event("Lent", "{}").send();
        client.append("member-2").event("Joined", "{}").send();
    }

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    @TestFactory
    Stream<DynamicTest> attributes() {
        return Stream.of(
                row("placeholders, with defaults and a list", Placeholders.class)
                        .with("prefixes=member-, book-")
                        .handles("book-2"),
                row("a property replaces the default", Placeholders.class)
                        .with("prefixes=member-", "type=Joined", "key=member-2")
                        .handles("member-2"),
                row("a missing property", Placeholders.class)
                        .fails("Placeholders.on cannot resolve streamPrefixes \"${prefixes}\""),
                row("an empty property, which would select everything", Placeholders.class)
                        .with("prefixes=")
                        .fails("streamPrefixes \"${prefixes}\": the result is empty"),
                row("SpEL, with arrays and lists", Expressions.class)
                        .with("prefixes=book-2;member-")
                        .handles("book-2", "member-1"),
                row("names that resolve to the same group", Placeholders.class, Plain.class)
                        .with("prefixes=book-")
                        .fails("give each handler a group of its own"),
                row("a composed annotation with an alias", Composed.class).handles("book-1"),
                row("two annotations on one method", AnnotatedTwice.class)
                        .fails("on has 2 of these annotations"));
    }

    @TestFactory
    Stream<DynamicTest> inheritance() {
        return Stream.of(
                row("from a superclass", Inheriting.class).handles("book-1"),
                row("the nearest annotation counts", Overriding.class).handles("book-2"),
                row("from an interface", Implementing.class).handles("book-1"),
                row("a default method", WithDefault.class).handles("book-1"),
                row("a generic superclass", Specific.class).handles("book-1"),
                row("a bridge method", Bridged.class).handles("book-1"));
    }

    @TestFactory
    Stream<DynamicTest> proxies() {
        String jdk = "spring.aop.proxy-target-class=false";
        return Stream.of(
                row("CGLIB, and a rollback", Transactions.class, FailsOnce.class)
                        .handles("rollback", "book-1", "commit"),
                row("CGLIB with a bridge method", Transactions.class, Bridged.class)
                        .handles("book-1", "commit"),
                row("CGLIB with a final method", Transactions.class, FinalMethod.class)
                        .fails("on must not be final"),
                row("CGLIB in another package", Transactions.class, FromOtherPackage.class)
                        .fails("on must be public or protected"),
                row("a final method without a proxy", FinalMethod.class).handles("book-1"),
                row("JDK", Transactions.class, BehindInterface.class)
                        .with(jdk)
                        .handles("book-1", "commit"),
                row("JDK with a bridge method", Transactions.class, Bridged.class)
                        .with(jdk)
                        .handles("book-1", "commit"),
                row("JDK without the method", Transactions.class, BesideInterface.class)
                        .with(jdk)
                        .fails("on is in no interface of its bean's proxy"),
                row("made by the application", OwnProxy.class).handles("book-1"),
                row("beside its target", TargetAndProxy.class).handles("book-1"));
    }

    @TestFactory
    Stream<DynamicTest> async() {
        return Stream.of(
                row("on the method", AsyncEnabled.class, AsyncMethod.class).fails(ASYNC),
                row("on the class", AsyncEnabled.class, AsyncClass.class).fails(ASYNC),
                row("behind a scoped proxy", AsyncEnabled.class, ScopedAsync.class).fails(ASYNC),
                row("a custom annotation", BackgroundEnabled.class, InBackground.class)
                        .fails(ASYNC),
                row("on another method", AsyncEnabled.class, AsyncNeighbour.class)
                        .handles("book-1"),
                row("not enabled", AsyncMethod.class).handles("book-1"));
    }

    @TestFactory
    Stream<DynamicTest> beans() {
        return Stream.of(
                row("@Lazy", LazyBean.class).handles("book-1"),
                row("all are lazy", LazyInitializationBeanFactoryPostProcessor.class, Plain.class)
                        .handles("book-1"),
                row("a prototype", Prototype.class).handles("call 1", "call 2"),
                row("a prototype with a proxy", ProxiedPrototype.class).handles("call 1", "call 1"),
                row("a scoped JDK proxy", ScopedByInterface.class).handles("book-1"),
                row("the request scope", PerRequest.class)
                        .fails("on has a bean of the scope request"),
                row("an active profile", InProfile.class)
                        .with("spring.profiles.active=worker")
                        .handles("book-1"),
                row("an inactive profile", InProfile.class).joinsNoGroup(),
                row("a condition that holds", Conditional.class)
                        .with("worker=true")
                        .handles("book-1"),
                row("a condition that does not hold", Conditional.class).joinsNoGroup(),
                row("a @Bean method of another type", BeanMethod.class).handles("book-1"),
                row("two such methods of one class", TwoBeanMethods.class)
                        .fails("give each handler a group of its own"),
                row("a prototype of a subclass", PrototypeOfSubclass.class).handles("book-1"),
                row("a lazy subclass with another annotation", HiddenOverride.class)
                        .fails("the definition of the bean handler hides its class"),
                row("the product of a FactoryBean", PlainFactory.class).handles("book-1"),
                row("a product of another type", VagueFactory.class, UserOfProduct.class)
                        .handles("book-1"),
                row("a FactoryBean itself", HandlingFactory.class).handles("book-1"));
    }

    @Test
    void anEscapedPlaceholderIsLiteral() {
        application(Expressions.class)
                .withPropertyValues("prefixes=book-")
                .run(context ->
                        assertThat(client.groups().status("g").types())
                                .containsExactlyInAnyOrder("Lent", "Lost", "${literal}"));
        client.groups().delete("g", false);
    }

    @Test
    void aHandlerThatOnlyAppearsAfterTheStartIsRefused() {
        application(LazyBeanMethod.class)
                .run(context ->
                        assertThatThrownBy(() -> context.getBean("handler"))
                                .hasStackTraceContaining(
                                        "Plain.on cannot be used, because the definition"));
    }

    static class Absent {}

    static class NeedsAbsentClass {
        @ConsumerGroup(name = "g")
        void on(RecordedEvent event) {}

        void optional(Absent absent) {}
    }

    @Test
    void aHandlerInAClassThatCannotBeInspectedFailsTheStart() throws ClassNotFoundException {
        ClassLoader loader =
                new OverridingClassLoader(getClass().getClassLoader()) {
                    @Override
                    protected boolean isEligibleForOverriding(String name) {
                        return name.startsWith(ConventionsIT.class.getName());
                    }

                    @Override
                    protected @Nullable Class<?> loadClassForOverriding(String name)
                            throws ClassNotFoundException {
                        if (name.equals(Absent.class.getName())) {
                            throw new ClassNotFoundException(name);
                        }
                        return super.loadClassForOverriding(name);
                    }
                };
        RootBeanDefinition lazy =
                new RootBeanDefinition(loader.loadClass(NeedsAbsentClass.class.getName()));
        lazy.setLazyInit(true);

        application()
                .withInitializer(context ->
                        ((GenericApplicationContext) context).registerBeanDefinition("lazy", lazy))
                .run(context ->
                        assertThat(context)
                                .getFailure()
                                .hasMessageContaining("cannot read the @ConsumerGroup methods"));
    }

    private ApplicationContextRunner application(Class<?>... beans) {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(
                                AopAutoConfiguration.class, RidgelineAutoConfiguration.class))
                .withPropertyValues("ridgeline.servers=" + node.servers())
                .withInitializer(context -> {
                    GenericApplicationContext generic = (GenericApplicationContext) context;
                    generic.getBeanFactory().registerScope("request", new RequestScope());
                    // Unlike the runner, this reader creates scoped proxies.
                    new AnnotatedBeanDefinitionReader(generic, context.getEnvironment())
                            .register(beans);
                });
    }

    private Row row(String name, Class<?>... beans) {
        return new Row(name, application(beans));
    }

    private final class Row {
        private final String name;
        private final ApplicationContextRunner application;

        Row(String name, ApplicationContextRunner application) {
            this.name = name;
            this.application = application;
        }

        Row with(String... properties) {
            return new Row(name, application.withPropertyValues(properties));
        }

        DynamicTest handles(String... seen) {
            return test(() ->
                    application.run(context -> {
                        assertThat(context).hasNotFailed();
                        assertThat(groups()).containsExactly("g");
                        client.group("g").await(Position.START, PATIENCE);
                        assertThat(ConventionBeans.SEEN).containsExactly(seen);
                    }));
        }

        DynamicTest fails(String message) {
            return test(() ->
                    application.run(context -> {
                        assertThat(context).getFailure().hasMessageContaining(message);
                        assertThat(groups()).isEmpty();
                    }));
        }

        DynamicTest joinsNoGroup() {
            return test(() ->
                    application.run(context -> {
                        assertThat(context).hasNotFailed();
                        assertThat(groups()).isEmpty();
                    }));
        }

        private List<String> groups() {
            return client.groups().list().stream().map(GroupStatus::name).toList();
        }

        private DynamicTest test(Runnable check) {
            return dynamicTest(
                    name,
                    () -> {
                        try {
                            check.run();
                        } finally {
                            ConventionBeans.SEEN.clear();
                            groups().forEach(group -> client.groups().delete(group, false));
                        }
                    });
        }
    }
}
