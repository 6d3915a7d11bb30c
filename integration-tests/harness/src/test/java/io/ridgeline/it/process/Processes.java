package io.ridgeline.it.process;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/// Makes the nodes that a test or class starts processes, because the process is the subject: `kill
/// -9` during writes, signals, heap limits, disks, scripts or the server of Quarkus. Such tests
/// have the tag `ci`, so a plain build leaves them out.
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag("ci")
public @interface Processes {}
