package io.ridgeline.quarkus.deployment;

import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.bootstrap.classloading.QuarkusClassLoader;
import io.quarkus.deployment.IsDevServicesSupportedByLaunchMode;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.DevServicesResultBuildItem;
import io.quarkus.deployment.builditem.ExtensionSslNativeSupportBuildItem;
import io.quarkus.deployment.builditem.FeatureBuildItem;
import io.quarkus.deployment.builditem.LaunchModeBuildItem;
import io.quarkus.deployment.builditem.nativeimage.RuntimeInitializedClassBuildItem;
import io.quarkus.deployment.dev.devservices.DevServicesConfig;
import io.quarkus.deployment.metrics.MetricsCapabilityBuildItem;
import io.quarkus.runtime.configuration.ConfigUtils;
import io.quarkus.runtime.metrics.MetricsFactory;
import io.quarkus.smallrye.health.deployment.spi.HealthBuildItem;
import io.ridgeline.client.EventIds;
import io.ridgeline.quarkus.RidgelineClientProducer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Adds the client, its health checks, its metrics and its Dev Service to an application.
final class RidgelineClientProcessor {
    private static final String FEATURE = "ridgeline-client";
    private static final String SERVERS = "quarkus.ridgeline.servers";

    @BuildStep
    FeatureBuildItem feature() {
        return new FeatureBuildItem(FEATURE);
    }

    @BuildStep
    AdditionalBeanBuildItem client() {
        return AdditionalBeanBuildItem.unremovableOf(RidgelineClientProducer.class);
    }

    /// By name, since the classes cannot be loaded without SmallRye Health.
    @BuildStep
    List<HealthBuildItem> health(RidgelineBuildConfig config) {
        return List.of(
                new HealthBuildItem(
                        "io.ridgeline.quarkus.RidgelineHealthCheck", config.healthEnabled()),
                new HealthBuildItem(
                        "io.ridgeline.quarkus.RidgelineGroupsHealthCheck", config.healthEnabled()));
    }

    @BuildStep
    void metrics(
            Optional<MetricsCapabilityBuildItem> metrics,
            BuildProducer<AdditionalBeanBuildItem> beans) {
        if (metrics.filter(it -> it.metricsSupported(MetricsFactory.MICROMETER)).isPresent()) {
            beans.produce(
                    AdditionalBeanBuildItem.unremovableOf(
                            "io.ridgeline.quarkus.ClientMetricsProducer"));
        }
    }

    @BuildStep
    ExtensionSslNativeSupportBuildItem tls() {
        return new ExtensionSslNativeSupportBuildItem(FEATURE);
    }

    /// Event ids need fresh randomness.
    @BuildStep
    RuntimeInitializedClassBuildItem initializedAtRunTime() {
        return new RuntimeInitializedClassBuildItem(EventIds.class.getName());
    }

    /// Quarkus keeps the node across live reloads, unless its configuration changes.
    @BuildStep(onlyIf = {IsDevServicesSupportedByLaunchMode.class, DevServicesConfig.Enabled.class})
    void devService(
            RidgelineBuildConfig config,
            LaunchModeBuildItem launch,
            BuildProducer<DevServicesResultBuildItem> services,
            BuildProducer<AdditionalBeanBuildItem> beans) {
        RidgelineBuildConfig.DevServices settings = config.devservices();
        if (!settings.enabled() || ConfigUtils.isPropertyNonEmpty(SERVERS)) {
            return;
        }
        boolean usesTestKit =
                settings.command().isEmpty()
                        && QuarkusClassLoader.isClassPresentAtRuntime(RidgelineDevService.TEST_KIT);
        ClassLoader testKit = usesTestKit ? Thread.currentThread().getContextClassLoader() : null;
        services.produce(
                DevServicesResultBuildItem.owned()
                        .feature(FEATURE)
                        .serviceConfig(settings)
                        .startable(() -> new RidgelineDevService(settings, testKit))
                        .configProvider(Map.of(SERVERS, RidgelineDevService::getConnectionInfo))
                        .build());
        if (usesTestKit && launch.isTest()) {
            beans.produce(
                    AdditionalBeanBuildItem.unremovableOf("io.ridgeline.testkit.QuarkusTestStore"));
        }
    }
}
