package com.example.university;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.axonframework.messaging.eventhandling.annotation.EventHandler;

/// A projection: the students of each course.
public final class Rosters {
    private final Map<String, List<String>> students = new ConcurrentHashMap<>();

    @EventHandler
    void on(Enrolment.StudentSubscribed event) {
        students.computeIfAbsent(event.course(), course -> new CopyOnWriteArrayList<>())
                .add(event.student());
    }

    List<String> of(String course) {
        return List.copyOf(students.getOrDefault(course, List.of()));
    }
}
