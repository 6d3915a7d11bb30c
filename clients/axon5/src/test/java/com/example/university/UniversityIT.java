package com.example.university;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.adapter.testing.TestCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class UniversityIT {
    private final String context = TestCluster.newContext();

    @Test
    void aStudentTakesAtMostTwoCourses() {
        try (University university = new University(TestCluster.ofSize(1).client(), context)) {
            List<String> courses = List.of("algebra", "biology", "chemistry");
            courses.forEach(course -> university.define(course, 10));
            assertThat(courses.stream().map(course -> university.subscribe(course, "alice")))
                    .containsExactly(true, true, false);
        }
    }

    @Test
    @Tag("ci")
    void racingStudentsDoNotOverbookACourseWhileItsCoordinatorDies() {
        TestCluster cluster = TestCluster.ofSize(3);
        try (University university = new University(cluster.client(), context);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            university.define("algebra", 5);

            TestCluster.Outage outage = cluster.killCoordinatorOf(context);
            Map<String, CompletableFuture<Boolean>> applications = new HashMap<>();
            for (int i = 0; i < 12; i++) {
                String student = "student-" + i;
                applications.put(
                        student,
                        CompletableFuture.supplyAsync(
                                () -> university.subscribe("algebra", student), threads));
            }
            outage.end();

            applications.values().removeIf(admitted -> !admitted.join());
            assertThat(applications).hasSize(5);
            await().atMost(TestCluster.PATIENCE)
                    .untilAsserted(() ->
                            assertThat(university.rosters.of("algebra"))
                                    .containsExactlyInAnyOrderElementsOf(applications.keySet()));
        }
    }
}
