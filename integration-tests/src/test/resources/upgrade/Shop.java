import io.ridgeline.client.AppendResult;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// An application that runs with the client of the previous release. It places orders until the file
/// `stop` exists, and fails if any of its readers misses one.
public final class Shop {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    public static void main(String[] arguments) throws Exception {
        Set<String> billed = ConcurrentHashMap.newKeySet();
        Set<String> due = ConcurrentHashMap.newKeySet();
        try (RidgelineClient client =
                        RidgelineClient.builder()
                                .servers(arguments[0])
                                .token(System.getenv("SHOP_TOKEN"))
                                .timeout(PATIENCE)
                                .build();
                GroupMember billing =
                        client.group("billing")
                                .streamPrefix("order-")
                                .shared()
                                .start(event -> billed.add(event.stream()));
                Subscription timers =
                        client.subscribe(Source.all())
                                .type("PaymentDue")
                                .start(event -> due.add(event.stream()))) {
            int orders = 0;
            AppendResult last;
            do {
                String order = "order-" + orders++;
                last =
                        client.append(order)
                                .event("Placed", "{}")
                                .timer("payment", Duration.ofMillis(200), "PaymentDue")
                                .send();
                require(count(client.read(Source.stream(order)).stream()) > 0, "its own write");
                count(client.read(Source.stream(order)).local().stream());
                client.append("cart").partitionKey("customer-" + orders).event("Emptied", "{}").send();
                if (orders % 20 == 0) {
                    long placed = count(client.read(Source.all()).type("Placed").stream());
                    require(placed == orders, "all orders");
                    System.out.println("placed " + orders);
                }
                Thread.sleep(20);
            } while (Files.notExists(Path.of("stop")));
            client.group("billing").await(last.position(), PATIENCE);
            long end = System.nanoTime() + PATIENCE.toNanos();
            while (due.size() < orders && System.nanoTime() < end) {
                Thread.sleep(20);
            }
            require(billed.size() == orders, "all orders in the group");
            require(due.size() == orders, "all timers in the subscription");
        }
    }

    private static long count(Stream<RecordedEvent> events) {
        try (events) {
            return events.count();
        }
    }

    private static void require(boolean holds, String expected) {
        if (!holds) {
            throw new IllegalStateException("the application has not seen " + expected);
        }
    }
}
