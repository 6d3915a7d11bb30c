package io.ridgeline.adapter

import io.ridgeline.adapter.group.ConsumerGroup
import io.ridgeline.client.EventData
import io.ridgeline.client.RidgelineClient
import io.ridgeline.client.Source
import io.ridgeline.client.typed.EventContract
import io.ridgeline.client.typed.EventMappingException
import io.ridgeline.client.typed.EventTag
import io.ridgeline.client.typed.EventType
import io.ridgeline.client.typed.Jackson2Mapping
import io.ridgeline.client.typed.Jackson3Mapping
import io.ridgeline.client.typed.TypedClient
import io.ridgeline.testkit.RidgelineTest
import io.ridgeline.testkit.TestStore
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import java.nio.file.Path
import java.util.concurrent.CopyOnWriteArrayList

/** Data classes, objects, sealed interfaces and sealed classes as events. */
@RidgelineTest
class KotlinEventsIT {
  sealed interface CourseEvent

  @JvmInline
  value class StudentId(
    val number: Int,
  )

  data class Room(
    val name: String,
  )

  data class Subscribed(
    @EventTag("course") val course: String,
    @EventTag("student") val student: StudentId,
    @EventTag("room") val rooms: List<Room> = emptyList(),
  ) : CourseEvent

  @JvmRecord
  data class Renamed(
    @EventTag("course") val course: String,
  ) : CourseEvent

  sealed class Ending : CourseEvent

  data object Closed : Ending()

  @EventType("Cancelled")
  object CalledOff : Ending()

  data class Course(
    val students: List<Int> = emptyList(),
    val isOpen: Boolean = true,
  ) {
    fun after(event: CourseEvent): Course =
      when (event) {
        is Subscribed -> copy(students = students + event.student.number)
        is Renamed -> this
        is Ending -> copy(isOpen = false)
      }
  }

  private val subscribed = Subscribed("c1", StudentId(7), listOf(Room("A")))
  private val all = listOf(subscribed, Renamed("c1"), Closed, CalledOff)

  private fun typed(
    client: RidgelineClient,
    jackson: Int,
  ) = TypedClient.of(
    client,
    if (jackson ==
      2
    ) {
      Jackson2Mapping()
    } else {
      Jackson3Mapping()
    },
    emptyList(),
  )

  @ParameterizedTest
  @ValueSource(ints = [2, 3])
  fun eventsComeBackWithTheirTags(
    jackson: Int,
    client: RidgelineClient,
  ) {
    val events = typed(client, jackson).events(CourseEvent::class.java)
    val courses = events.aggregates(Course(), Course::after).build()

    assertThat(courses.execute("course-1") { all }.state()).isEqualTo(Course(listOf(7), false))
    val stored = client.read(Source.stream("course-1")).stream().toList()
    assertThat(events.decodeAll(stored)).isEqualTo(all)
    assertThat(
      stored.map { event ->
        event.type() + event.dataText() +
          event.tags().map { it.key() + "=" + it.value() }
      },
    ).containsExactly(
      """Subscribed{"course":"c1","student":7,"rooms":[{"name":"A"}]}[course=c1, room=A, student=7]""",
      """Renamed{"course":"c1"}[course=c1]""",
      "Closed{}[]",
      "Cancelled{}[]",
    )
  }

  @ParameterizedTest
  @ValueSource(ints = [2, 3])
  fun aDefaultValueFillsInOnlyForOlderEvents(
    jackson: Int,
    client: RidgelineClient,
  ) {
    val data = EventData.json("Subscribed", """{"course":"c1","student":7}""")
    val newer = EventData.json("Subscribed", """{"course":"c1","student":7}""").withSchemaId(2)
    listOf(data, newer).forEach { client.append("course-1").event(it).send() }
    val events = typed(client, jackson).events(CourseEvent::class.java)
    val stored = client.read(Source.stream("course-1")).stream().toList()

    assertThat(events.decode(stored[0])).contains(Subscribed("c1", StudentId(7)))
    assertThatThrownBy { events.decode(stored[1]) }
      .isInstanceOf(EventMappingException::class.java)
      .hasMessageContaining("lacks [/rooms]")
  }

  data class Charged(
    val order: String,
    val cents: Long = 0,
  )

  @ParameterizedTest
  @ValueSource(ints = [2, 3])
  fun aDefaultValueHidesNeitherARenamingNorANull(
    jackson: Int,
    client: RidgelineClient,
  ) {
    listOf("", ""","amount":25""", ""","cents":null""").forEach {
      client.append("order-1").event("Charged", """{"order":"o1"$it}""").send()
    }
    val events = typed(client, jackson).events(Charged::class.java)
    val stored = client.read(Source.stream("order-1")).stream().toList()

    assertThat(events.decode(stored[0])).contains(Charged("o1"))
    assertThatThrownBy { events.decode(stored[1]) }
      .hasMessageContaining("has [amount], but not [cents]")
    assertThatThrownBy { events.decode(stored[2]) }
      .hasMessageContaining("null does not fit the type long")
  }

  class Handlers {
    val seen = CopyOnWriteArrayList<String>()

    @ConsumerGroup(name = "students")
    fun onSubscribed(event: Subscribed) {
      seen.add(event.course)
    }

    @ConsumerGroup(name = "endings")
    fun onEndings(events: List<Ending>) {
      events.forEach { seen.add(it.javaClass.simpleName) }
    }
  }

  @Test
  fun handlersTakeADataClassOrAListOfASealedClass(
    client: RidgelineClient,
    store: TestStore,
  ) {
    val typed = typed(client, 3)
    val handlers = Handlers()
    val members = GroupMembers()
    val methods =
      Handlers::class.java.methods.filter {
        it.isAnnotationPresent(ConsumerGroup::class.java)
      }
    members.start(
      client,
      { typed },
      methods.associate {
        GroupMethod(it, it.getAnnotation(ConsumerGroup::class.java)) to
          GroupMethod.invoker(handlers, it)
      },
    )
    try {
      typed.events(CourseEvent::class.java).append("course-1", all).send()
      store.awaitIdle()
    } finally {
      members.stop()
    }

    assertThat(handlers.seen).containsExactlyInAnyOrder("c1", "Closed", "CalledOff")
  }

  @Test
  fun theContractHasASampleOfEachEvent(
    @TempDir folder: Path,
  ) {
    val contract = EventContract.of(CourseEvent::class.java)
    val file = folder.resolve("events.json")

    assertThatThrownBy {
      contract.verify(file)
    }.hasMessageContaining("[Cancelled, Closed, Renamed, Subscribed]")
    contract.verify(file)
    assertThat(file).content().contains("room=name")
  }
}
