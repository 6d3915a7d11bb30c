package io.ridgeline.deployment;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.quarkus.arc.deployment.RecorderBeanInitializedBuildItem;
import io.quarkus.arc.deployment.SyntheticBeansRuntimeInitBuildItem;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.annotations.Consume;
import io.quarkus.deployment.annotations.ExecutionTime;
import io.quarkus.deployment.annotations.Produce;
import io.quarkus.deployment.annotations.Record;
import io.quarkus.deployment.builditem.BytecodeTransformerBuildItem;
import io.quarkus.deployment.builditem.FeatureBuildItem;
import io.quarkus.deployment.builditem.GeneratedResourceBuildItem;
import io.quarkus.deployment.builditem.ServiceStartBuildItem;
import io.quarkus.deployment.builditem.nativeimage.NativeImageResourceBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveFieldBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ServiceProviderBuildItem;
import io.quarkus.deployment.pkg.builditem.CurateOutcomeBuildItem;
import io.quarkus.maven.dependency.ResolvedDependency;
import io.quarkus.tls.deployment.spi.TlsRegistryBuildItem;
import io.ridgeline.runtime.config.NodeVersion;
import io.ridgeline.runtime.node.Front;
import io.ridgeline.runtime.node.quarkus.GrpcServerPreloader;
import io.ridgeline.runtime.node.quarkus.ManagementLoops;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.provider.ProviderRegistry;
import io.vertx.core.http.impl.HttpServerImpl;
import io.vertx.core.net.impl.TCPServerBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jboss.logging.Logger;

/// The build steps of the Quarkus extension.
final class RidgelineProcessor {
    private static final Logger LOG = Logger.getLogger(RidgelineProcessor.class);

    @BuildStep
    FeatureBuildItem feature() {
        return new FeatureBuildItem("ridgeline");
    }

    /// Validates the bundled providers, so that a defect fails the build instead of the start of a
    /// node.
    @BuildStep
    @Produce(ServiceStartBuildItem.class)
    void checkProviders() {
        ProviderRegistry providers =
                ProviderRegistry.bundled(Thread.currentThread().getContextClassLoader());
        for (ProviderKind kind : ProviderKind.values()) {
            LOG.debugf("bundled providers for %s: %s", kind.key(), providers.of(kind).keySet());
        }
    }

    /// Precedes the start of the gRPC server, which consumes the items that this step could
    /// produce.
    @BuildStep
    @Record(ExecutionTime.RUNTIME_INIT)
    @Consume(SyntheticBeansRuntimeInitBuildItem.class)
    @Consume(TlsRegistryBuildItem.class)
    @SuppressWarnings("deprecation") // the gRPC extension has no other item for this purpose
    @Produce(RecorderBeanInitializedBuildItem.class)
    void preloadGrpcServer(GrpcServerPreloader preloader) {
        preloader.preload();
    }

    @BuildStep
    BytecodeTransformerBuildItem allowSeveralGrpcLoops() {
        return new BytecodeTransformerBuildItem(
                GrpcPortPatch.CLASS, (_, next) -> new GrpcPortPatch(next));
    }

    /// Records the version of each bundled provider, for the command `ridgeline providers`.
    @BuildStep
    GeneratedResourceBuildItem providerVersions(CurateOutcomeBuildItem application) {
        SortedSet<String> lines = new TreeSet<>();
        for (ResolvedDependency jar : application.getApplicationModel().getRuntimeDependencies()) {
            for (ProviderKind kind : ProviderKind.values()) {
                jar.getContentTree()
                        .accept(
                                "META-INF/services/" + kind.contract().getName(),
                                services -> {
                                    if (services != null) {
                                        providers(services.getPath())
                                                .forEach(provider ->
                                                        lines.add(
                                                                provider + "=" + jar.getVersion()));
                                    }
                                });
            }
        }
        return new GeneratedResourceBuildItem(
                ProviderRegistry.VERSIONS,
                String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    }

    /// {@return the class names in a file of `META-INF/services`}
    private static List<String> providers(Path services) {
        try {
            return Files.readAllLines(services).stream()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Adds resources that are read at run time to native images.
    @BuildStep
    NativeImageResourceBuildItem resources() {
        return new NativeImageResourceBuildItem(NodeVersion.RESOURCE, ProviderRegistry.VERSIONS);
    }

    /// Registers the protobuf classes of error details for reflection in native images. The gRPC
    /// extension does so only for generated classes of the application.
    @BuildStep
    ReflectiveClassBuildItem errorDetails() {
        return ReflectiveClassBuildItem.builder(
                        Status.class,
                        Status.Builder.class,
                        ErrorInfo.class,
                        ErrorInfo.Builder.class,
                        Any.class,
                        Any.Builder.class)
                .methods()
                .build();
    }

    /// Lets [ManagementLoops] copy the settings of the management port in native images.
    @BuildStep
    ReflectiveFieldBuildItem httpServerOptions() {
        return new ReflectiveFieldBuildItem(
                "further event loops for the management port",
                HttpServerImpl.class.getName(),
                ManagementLoops.OPTIONS_FIELD);
    }

    /// Caffeine loads a class for each combination of features by its name. Quarkus registers those
    /// of caches with a maximum size, but not all of those with a maximum weight.
    @BuildStep
    ReflectiveClassBuildItem weighedCaches() {
        return ReflectiveClassBuildItem.builder(
                        "com.github.benmanes.caffeine.cache.SSMW",
                        "com.github.benmanes.caffeine.cache.PSMW")
                .constructors()
                .fields()
                .build();
    }

    /// Lets [ManagementLoops] add TLS to a plain management port in native images.
    @BuildStep
    ReflectiveFieldBuildItem httpServerSocket() {
        return new ReflectiveFieldBuildItem(
                "optional TLS on the management port",
                TCPServerBase.class.getName(),
                ManagementLoops.SOCKET_FIELD);
    }

    /// Registers the bundled providers and fronts in native images, where the service loader finds
    /// only registered services.
    @BuildStep
    void registerProviders(BuildProducer<ServiceProviderBuildItem> services) {
        services.produce(
                ServiceProviderBuildItem.allProvidersFromClassPath(Front.Provider.class.getName()));
        for (ProviderKind kind : ProviderKind.values()) {
            services.produce(
                    ServiceProviderBuildItem.allProvidersFromClassPath(kind.contract().getName()));
        }
    }
}
