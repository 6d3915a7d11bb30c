package io.ridgeline.server;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import io.quarkus.runtime.annotations.Recorder;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.runtime.call.HttpRequests;
import io.ridgeline.runtime.group.member.MemberCall;
import io.ridgeline.runtime.group.member.MemberClient;
import io.ridgeline.runtime.read.EventReceiver;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.merge.PartitionMerge;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.spi.storage.LogReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Dependencies point one way: plugins → spi ← engine ← runtime ← server.
@AnalyzeClasses(packages = "io.ridgeline", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String[] PLUGINS = {
        "io.ridgeline.storage..",
        "io.ridgeline.transport..",
        "io.ridgeline.topology..",
        "io.ridgeline.quorum..",
        "io.ridgeline.schema.."
    };

    @ArchTest
    static final ArchRule theSpiDependsOnlyOnTheJdk =
            classes()
                    .that()
                    .resideInAPackage("io.ridgeline.spi..")
                    .and()
                    .resideOutsideOfPackage("io.ridgeline.spi.tck..")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage("io.ridgeline.spi..", "java..", "org.jspecify..");

    @ArchTest
    static final ArchRule theEngineDependsOnlyOnTheSpi =
            classes()
                    .that()
                    .resideInAPackage("io.ridgeline.engine..")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage(
                            "io.ridgeline.engine..",
                            "io.ridgeline.spi..",
                            "java..",
                            "org.jspecify..");

    @ArchTest
    static final ArchRule theEngineHasNoThreadsFilesOrSockets =
            noClasses()
                    .that()
                    .resideInAPackage("io.ridgeline.engine..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "java.util.concurrent..", "java.io..", "java.nio.file..", "java.net..");

    /// The packages of the engine from top to bottom; its root package is the lowest layer.
    private static final List<String> ENGINE_LAYERS =
            List.of(
                    "shard",
                    "admin",
                    "reshard",
                    "forward",
                    "peer",
                    "replica",
                    "transaction",
                    "coordinator",
                    "log",
                    "order",
                    "query",
                    "context",
                    "message",
                    "command",
                    "request",
                    "state",
                    "lineage",
                    "settings");

    @ArchTest static final ArchRule eachPackageOfTheEngineUsesOnlyThoseBelowIt = engineLayers();

    private static ArchRule engineLayers() {
        LayeredArchitecture layers =
                layeredArchitecture()
                        .consideringOnlyDependenciesInLayers()
                        .layer("values")
                        .definedBy("io.ridgeline.engine");
        for (String layer : ENGINE_LAYERS) {
            layers = layers.layer(layer).definedBy("io.ridgeline.engine." + layer + "..");
        }
        layers = layers.whereLayer("values").mayNotAccessAnyLayer();
        for (int i = 0; i < ENGINE_LAYERS.size(); i++) {
            List<String> below =
                    new ArrayList<>(ENGINE_LAYERS.subList(i + 1, ENGINE_LAYERS.size()));
            below.add("values");
            layers =
                    layers.whereLayer(ENGINE_LAYERS.get(i))
                            .mayOnlyAccessLayers(below.toArray(String[]::new));
        }
        return layers;
    }

    @ArchTest
    static final ArchRule pluginsDependOnlyOnTheSpi =
            noClasses()
                    .that()
                    .resideInAnyPackage(PLUGINS)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.ridgeline.engine..",
                            "io.ridgeline.runtime..",
                            "io.ridgeline.api..",
                            "io.ridgeline.server..");

    @ArchTest
    static final ArchRule theRuntimeDoesNotDependOnPlugins =
            noClasses()
                    .that()
                    .resideInAPackage("io.ridgeline.runtime..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(PLUGINS);

    /// Everything else goes through the client, so that the nodes check roles and keep audit
    /// records.
    @ArchTest
    static final ArchRule theConsoleUsesTheRuntimeOnlyForLoginsConfigurationAndMemory =
            classes()
                    .that()
                    .resideInAPackage("io.ridgeline.runtime..")
                    .and()
                    .resideOutsideOfPackages(
                            "..access", "..config", "..context", "..node", "..refusal")
                    .and()
                    .doNotBelongToAnyOf(HttpRequests.class)
                    .should()
                    .onlyHaveDependentClassesThat()
                    .resideOutsideOfPackage("io.ridgeline.console..");

    /// A store checks the rights and the limits (decision 63). The fronts know only the types in
    /// its methods.
    @ArchTest
    static final ArchRule frontsAppendAndReadOnlyThroughAStore =
            noClasses()
                    .that()
                    .resideInAnyPackage("io.ridgeline.http..", "io.ridgeline.kurrentdb..")
                    // Its gossip needs the coordinators of the partitions.
                    .and()
                    .resideOutsideOfPackage("io.ridgeline.kurrentdb.discovery")
                    .should()
                    .dependOnClassesThat(
                            resideInAnyPackage(
                                            "io.ridgeline.runtime.append",
                                            "io.ridgeline.runtime.read..",
                                            "io.ridgeline.runtime.subscribe..",
                                            "io.ridgeline.runtime.group..",
                                            "io.ridgeline.runtime.shard..")
                                    .and(
                                            not(
                                                    belongToAnyOf(
                                                            ScanRequest.class,
                                                            EventReceiver.class,
                                                            ReadTask.class,
                                                            MemberCall.class,
                                                            MemberClient.class)))
                                    .or(belongToAnyOf(EventStoreGrpc.class)));

    /// There is one loop over the events of a log (decision 62).
    @ArchTest
    static final ArchRule onlyAScanMovesACursorOrAMerge =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(
                            "io.ridgeline.runtime.read.scan",
                            "io.ridgeline.runtime.read.merge",
                            "io.ridgeline.runtime.read.cursor")
                    .should()
                    .accessTargetWhere(
                            target(
                                            owner(
                                                    belongToAnyOf(
                                                            PartitionCursor.class,
                                                            PartitionMerge.class)))
                                    .and(target(nameMatching("read|page|step"))));

    @ArchTest
    static final ArchRule noFrontDependsOnAnother =
            layeredArchitecture()
                    .consideringOnlyDependenciesInLayers()
                    .layer("http")
                    .definedBy("io.ridgeline.http..")
                    .layer("kurrentdb")
                    .definedBy("io.ridgeline.kurrentdb..")
                    .layer("console")
                    .definedBy("io.ridgeline.console..")
                    .whereLayer("http")
                    .mayNotBeAccessedByAnyLayer()
                    .whereLayer("kurrentdb")
                    .mayNotBeAccessedByAnyLayer()
                    .whereLayer("console")
                    .mayNotBeAccessedByAnyLayer();

    /// Only the console is a client of its cluster (decision 26). Other fronts have the `Store`.
    @ArchTest
    static final ArchRule aNodeDoesNotCallItselfThroughAClient =
            noClasses()
                    .that()
                    .resideInAnyPackage(
                            "io.ridgeline.runtime..",
                            "io.ridgeline.http..",
                            "io.ridgeline.kurrentdb..")
                    .should()
                    .dependOnClassesThat()
                    .haveFullyQualifiedName("io.ridgeline.client.RidgelineClient");

    /// The storage's reader cannot tell a log that is being rebuilt from a short one (decision 62).
    @ArchTest
    static final ArchRule featuresReadLogsOnlyAsConfirmedLogs =
            noClasses()
                    .that()
                    .resideInAnyPackage(
                            "io.ridgeline.runtime..",
                            "io.ridgeline.http..",
                            "io.ridgeline.kurrentdb..",
                            "io.ridgeline.console..")
                    .and()
                    .resideOutsideOfPackages(
                            "io.ridgeline.runtime.read.log",
                            "io.ridgeline.runtime.shard",
                            "io.ridgeline.runtime.repair")
                    // These two stand in for the storage of another node.
                    .and()
                    .haveNameNotMatching(".*[.](FetchedPartition|RemoteLogReader)")
                    .should()
                    .dependOnClassesThat()
                    .areAssignableTo(LogReader.class);

    @ArchTest
    static final ArchRule nothingDependsOnTheServer =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.ridgeline.server..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.ridgeline.server..");

    @ArchTest
    static final ArchRule onlyTheRuntimeAndTheServerDependOnQuarkus =
            noClasses()
                    .that()
                    .resideInAnyPackage("io.ridgeline.spi..", "io.ridgeline.engine..")
                    .or()
                    .resideInAnyPackage(PLUGINS)
                    .and()
                    // It uses the datasource of Quarkus (decision 20).
                    .resideOutsideOfPackage("io.ridgeline.storage.postgres..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("io.quarkus..", "jakarta..", "org.jboss..");

    @ArchTest
    static final ArchRule storageIsNeverCalledFromVirtualThreads =
            noClasses()
                    .that()
                    .resideInAnyPackage("io.ridgeline.runtime..", "io.ridgeline.storage..")
                    .should()
                    .accessTargetWhere(
                            target(
                                    nameMatching(
                                            "ofVirtual|startVirtualThread|newVirtualThreadPerTaskExecutor")))
                    .because("in a native executable they can hang on a socket (decision 20)");

    @ArchTest
    static final ArchRule onePackageCreatesTheThreadsOfTheRuntime =
            noClasses()
                    .that()
                    .resideInAPackage("io.ridgeline.runtime..")
                    .and()
                    .resideOutsideOfPackage("io.ridgeline.runtime.thread")
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching(
                            "java.lang.Thread.Builder.*|java.util.concurrent.(Executors|.*ThreadPoolExecutor)")
                    .orShould()
                    .callConstructorWhere(target(owner(equivalentTo(Thread.class))));

    @ArchTest
    static final ArchRule noFeatureDependsOnTheWiringOfTheNode =
            noClasses()
                    .that()
                    .resideInAPackage("io.ridgeline.runtime..")
                    .and()
                    .resideOutsideOfPackage("io.ridgeline.runtime.node..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.ridgeline.runtime.node..");

    @ArchTest
    static final ArchRule classesAreFinalSealedOrAbstract =
            classes()
                    .that()
                    .resideInAnyPackage("io.ridgeline.runtime..", "io.ridgeline.server..")
                    .and()
                    .areNotInterfaces()
                    .and()
                    .areNotAnonymousClasses()
                    .and()
                    .haveSimpleNameNotContaining("_")
                    // Quarkus subclasses recorders during the build.
                    .and()
                    .areNotAnnotatedWith(Recorder.class)
                    .should(beClosed());

    @ArchTest
    static final ArchRule packagesAreNullMarked =
            classes()
                    .that()
                    .resideInAnyPackage(
                            "io.ridgeline.spi..",
                            "io.ridgeline.engine..",
                            "io.ridgeline.runtime..",
                            "io.ridgeline.server..")
                    .should(beInANullMarkedPackage());

    private static ArchCondition<JavaClass> beClosed() {
        return new ArchCondition<>("be final, sealed or abstract") {
            @Override
            public void check(JavaClass item, ConditionEvents events) {
                boolean generated = item.getSource().isEmpty();
                boolean closed =
                        item.getModifiers().contains(JavaModifier.FINAL)
                                || item.getModifiers().contains(JavaModifier.ABSTRACT)
                                || item.isEnum()
                                || item.reflect().isSealed();
                events.add(
                        new SimpleConditionEvent(
                                item, closed || generated, item.getName() + " is open"));
            }
        };
    }

    private static ArchCondition<JavaClass> beInANullMarkedPackage() {
        return new ArchCondition<>("be in a package that is marked @NullMarked") {
            @Override
            public void check(JavaClass item, ConditionEvents events) {
                Optional<NullMarked> marked =
                        item.getPackage().tryGetAnnotationOfType(NullMarked.class);
                events.add(
                        new SimpleConditionEvent(
                                item,
                                marked.isPresent(),
                                item.getPackageName() + " is not @NullMarked"));
            }
        };
    }
}
