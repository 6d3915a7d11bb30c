package io.ridgeline.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Gives the tests of a class, and of its nested classes, a [TestStore]. Tests, their constructor
/// and their life cycle methods may have parameters of the types [TestStore],
/// [io.ridgeline.client.RidgelineClient] and [java.time.Clock].
///
/// ```java
/// @RidgelineTest
/// class CartTest {
///     @Test
///     void checksOut(RidgelineClient client, TestStore store) { … }
/// }
/// ```
///
/// - With `@SpringBootTest`, the store belongs to the application context, and is cached with it.
///   It sets `ridgeline.servers`, and adds the store as a bean, and its clock as the primary one.
/// - With `@QuarkusTest`, the store is the node of the Dev Service, whose configuration replaces
///   [#nodes] and [#settings].
///
/// The tests of a class share their store, so they never run at the same time.
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(TestStoreExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface RidgelineTest {
    /// {@return the number of nodes, 1 to 7}
    int nodes() default 1;

    /// {@return configuration keys of all nodes, each as `KEY=VALUE`}
    String[] settings() default {};

    /// {@return whether each test begins with an [empty store][TestStore#reset]} If not, only the
    /// class does.
    boolean resetEachTest() default true;
}
