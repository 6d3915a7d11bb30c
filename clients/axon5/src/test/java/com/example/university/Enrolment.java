package com.example.university;

import java.util.HashSet;
import java.util.Set;
import org.axonframework.eventsourcing.annotation.EventCriteriaBuilder;
import org.axonframework.eventsourcing.annotation.EventSourcedEntity;
import org.axonframework.eventsourcing.annotation.EventSourcingHandler;
import org.axonframework.eventsourcing.annotation.EventTag;
import org.axonframework.eventsourcing.annotation.reflection.EntityCreator;
import org.axonframework.eventsourcing.annotation.reflection.InjectEntityId;
import org.axonframework.messaging.commandhandling.annotation.CommandHandler;
import org.axonframework.messaging.eventhandling.gateway.EventAppender;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.modelling.annotation.InjectEntity;
import org.axonframework.modelling.annotation.TargetEntityId;

/// The facts that decide whether a student can join a course. No aggregate could hold both of its
/// rules, so its consistency boundary is the events of the course and those of the student.
@EventSourcedEntity
public final class Enrolment {
    private static final int COURSES_PER_STUDENT_MAX = 2;

    public record Id(String course, String student) {}

    public record Subscribe(@TargetEntityId Id enrolment) {}

    public record CourseDefined(@EventTag String course, int places) {}

    public record StudentSubscribed(@EventTag String course, @EventTag String student) {}

    private final Id id;
    private final Set<String> coursesOfStudent = new HashSet<>();
    private int places;
    private int takenPlaces;

    @EntityCreator
    public Enrolment(@InjectEntityId Id id) {
        this.id = id;
    }

    @EventCriteriaBuilder
    static EventCriteria boundary(Id id) {
        return EventCriteria.either(
                EventCriteria.havingTags("course", id.course()),
                EventCriteria.havingTags("student", id.student()));
    }

    @EventSourcingHandler
    void on(CourseDefined event) {
        places = event.places();
    }

    @EventSourcingHandler
    void on(StudentSubscribed event) {
        if (event.course().equals(id.course())) {
            takenPlaces++;
        }
        if (event.student().equals(id.student())) {
            coursesOfStudent.add(event.course());
        }
    }

    /// Decides on subscriptions.
    public static final class Office {
        @CommandHandler
        boolean handle(Subscribe command, @InjectEntity Enrolment state, EventAppender events) {
            Id id = command.enrolment();
            if (state.coursesOfStudent.contains(id.course())) {
                return true;
            }
            if (state.takenPlaces >= state.places
                    || state.coursesOfStudent.size() >= COURSES_PER_STUDENT_MAX) {
                return false;
            }
            events.append(new StudentSubscribed(id.course(), id.student()));
            return true;
        }
    }
}
