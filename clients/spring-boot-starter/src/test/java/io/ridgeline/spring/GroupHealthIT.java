package io.ridgeline.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.adapter.testing.TestNode;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/// The health indicator `ridgelineGroups`.
class GroupHealthIT {
    private static final Status DEGRADED = new Status("DEGRADED");

    private final TestNode node = TestNode.start(null);
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(
                                    RidgelineAutoConfiguration.class,
                                    RidgelineHealthAutoConfiguration.class,
                                    HealthContributorRegistryAutoConfiguration.class,
                                    HealthEndpointAutoConfiguration.class))
                    .withPropertyValues("ridgeline.servers=" + node.servers());

    static class Annotated {
        @ConsumerGroup(name = "annotated", attempts = 1)
        void on(RecordedEvent event) {
            fail(event);
        }
    }

    private static void fail(RecordedEvent event) {
        throw new IllegalStateException("cannot handle " + event.dataText());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void badEventsShowForEveryMemberAndLeaveTheApplicationUp() {
        runner.withBean(Annotated.class)
                .withPropertyValues(
                        "management.endpoints.web.exposure.include=health",
                        "management.endpoint.health.group.consumers.include=ridgelineGroups",
                        "management.endpoint.health.group.consumers.status.order=DEGRADED,UP")
                .run(context -> {
                    RidgelineClient client = context.getBean(RidgelineClient.class);
                    GroupMember member =
                            client.group("by-code").shared().attempts(1).start(GroupHealthIT::fail);
                    awaitHealth(
                            context,
                            Status.UP,
                            Map.of("group.annotated", "running", "group.by-code", "running"));

                    for (int i = 1; i <= 4; i++) {
                        client.append("s-" + i).event("T", "{}").send();
                    }
                    awaitHealth(
                            context,
                            DEGRADED,
                            Map.of(
                                    "group.annotated", "stopped; 1 parked: s-1@0",
                                    "group.by-code", "4 parked: s-1@0, s-2@0, s-3@0, …"));
                    HealthEndpoint endpoint = context.getBean(HealthEndpoint.class);
                    assertThat(endpoint.health().getStatus()).isEqualTo(Status.UP);
                    assertThat(requireNonNull(endpoint.healthForPath("consumers")).getStatus())
                            .isEqualTo(DEGRADED);

                    client.groups().skip("by-code", ParkedSelection.ALL, false);
                    context.getBean(GroupLifecycle.class).stop();
                    awaitHealth(context, Status.UP, Map.of("group.by-code", "running"));
                    member.close();
                    awaitHealth(context, Status.UP, Map.of());
                });
    }

    @Test
    void pausedGroupsAndEndedMembersShowForEveryClient() {
        runner.withBean("one", RidgelineClient.class, () -> RidgelineClient.connect(node.servers()))
                .withBean(
                        "two", RidgelineClient.class, () -> RidgelineClient.connect(node.servers()))
                .run(context -> {
                    RidgelineClient client = context.getBean("two", RidgelineClient.class);
                    client.group("g").start(GroupHealthIT::fail);

                    client.groups().pause("g");
                    awaitDetail(context, "paused");
                    client.groups().delete("g", false);
                    awaitDetail(context, "ended: ");

                    client.group("g").start(GroupHealthIT::fail);
                    awaitHealth(context, Status.UP, Map.of("group.g", "running"));
                });
    }

    private static Health health(ApplicationContext context) {
        return requireNonNull(
                context.getBean("ridgelineGroupsHealthIndicator", HealthIndicator.class).health());
    }

    private static void awaitHealth(
            ApplicationContext context, Status status, Map<String, String> details) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        assertThat(health(context))
                                .isEqualTo(Health.status(status).withDetails(details).build()));
    }

    private static void awaitDetail(ApplicationContext context, String beginning) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    Health health = health(context);
                    assertThat(health.getStatus()).isEqualTo(DEGRADED);
                    assertThat(health.getDetails().get("group.g")).asString().startsWith(beginning);
                });
    }
}
