package io.ridgeline.it.fronts;

import io.ridgeline.it.process.Node;
import java.util.List;
import java.util.UUID;

/// Makes requests through one front, as one user. Values are text, so that the front's own parser
/// sees them. Every method throws a [Failed] for an error of the front.
interface Driver extends AutoCloseable {
    /// The fronts of a node.
    enum Kind {
        GRPC,
        JAVA,
        CLI,
        HTTP,
        KURRENTDB
    }

    /// {@return a driver for a node without logins}
    static Driver of(Kind kind, Node node) {
        return switch (kind) {
            case GRPC -> new GrpcDriver(node.channel());
            case JAVA -> JavaDriver.connect(node.port(), "");
            case CLI -> new CliDriver(List.of("--server=localhost:" + node.port()));
            case HTTP -> new HttpDriver(node.managementPort(), "");
            case KURRENTDB -> new KurrentDbDriver(node.channel());
        };
    }

    /// An error, by the name of its `ErrorCode`. Input that a client refuses by itself is an
    /// `INVALID_REQUEST`, too.
    final class Failed extends RuntimeException {
        final String code;

        Failed(String code, String message) {
            super(code + ": " + message);
            this.code = code;
        }
    }

    /// An event to append.
    ///
    /// @param expected `any`, `none`, `exists` or a version
    record Proposal(String stream, String type, String id, String json, String expected) {
        static Proposal of(String stream, String type) {
            return new Proposal(stream, type, UUID.randomUUID().toString(), "{}", "any");
        }

        Proposal withId(String other) {
            return new Proposal(stream, type, other, json, expected);
        }

        Proposal withJson(String other) {
            return new Proposal(stream, type, id, other, expected);
        }

        Proposal expecting(String other) {
            return new Proposal(stream, type, id, json, other);
        }
    }

    /// An event that was read.
    record Seen(String stream, String type) {}

    /// The options of a read of all events, with their names in HTTP.
    enum Option {
        NONE(""),
        PREFIX("prefix"),
        TIME("from"),
        ORDINAL("afterOrdinal"),
        CHECKPOINT("after"),
        NOTICES("erasureNotices");

        final String parameter;

        Option(String parameter) {
            this.parameter = parameter;
        }
    }

    /// {@return the version of the event}
    long append(Proposal event);

    /// Deletes all events of a stream.
    void delete(String stream, boolean isForGood);

    List<Seen> read(String stream, long fromVersion);

    /// {@return the events in the cluster order}
    List<Seen> readAll(Option option, String value);

    /// {@return the first event of a subscription to a stream}
    Seen follow(String stream);

    default List<Seen> readKey(String key, String afterPosition) {
        throw new UnsupportedOperationException("the table must give a reason");
    }

    default Seen get(String id) {
        throw new UnsupportedOperationException("the table must give a reason");
    }

    /// {@return the names of streams}
    default List<String> list(String prefix) {
        throw new UnsupportedOperationException("the table must give a reason");
    }

    @Override
    default void close() {}
}
