package com.example.library;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.VersionConflictException;
import java.util.Optional;
import org.springframework.stereotype.Service;

/// Lends books. Each book has a stream, whose last event tells who has it.
@Service
public class Loans {
    private final RidgelineClient client;

    Loans(RidgelineClient client) {
        this.client = client;
    }

    /// {@return whether the member got the book}
    public boolean lend(String book, String member) {
        Optional<RecordedEvent> last = lastEvent(book);
        return last.flatMap(Loans::borrowerAfter).isEmpty()
                && append(book, last, "BookLent", member);
    }

    /// {@return whether the member had the book}
    public boolean takeBack(String book, String member) {
        Optional<RecordedEvent> last = lastEvent(book);
        return last.flatMap(Loans::borrowerAfter).equals(Optional.of(member))
                && append(book, last, "BookReturned", member);
    }

    private static Optional<String> borrowerAfter(RecordedEvent event) {
        return event.type().equals("BookLent") ? Optional.of(event.dataText()) : Optional.empty();
    }

    private Optional<RecordedEvent> lastEvent(String book) {
        return client.read(Source.stream("book-" + book)).backward().linearizable().first();
    }

    private boolean append(String book, Optional<RecordedEvent> last, String type, String member) {
        try {
            client.append("book-" + book)
                    .expect(Expect.version(last.map(RecordedEvent::version).orElse(-1L)))
                    .event(EventData.of(type, "text/plain", member.getBytes(UTF_8)))
                    .send();
            return true;
        } catch (VersionConflictException e) {
            return false;
        }
    }
}
