package io.ridgeline.spi.storage.support;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.XxHash64;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

/// An event property that filters select by. An index has one posting list for each term and log,
/// across all partition keys.
///
/// This type may grow in later releases. Index a term by its [#hash], or give a `switch` over it a
/// `default` branch.
public sealed interface FilterTerm {
    /// {@return a hash of this term; stored indexes depend on it}
    long hash(long seed);

    /// The events of a type.
    record Typed(String type) implements FilterTerm {
        @Override
        public long hash(long seed) {
            return hashText(type, seed + 1);
        }
    }

    /// The events with a tag.
    record Tagged(Tag tag) implements FilterTerm {
        @Override
        public long hash(long seed) {
            return hashText(tag.value(), hashText(tag.key(), seed + 2));
        }
    }

    /// The events of the streams whose names begin with a category.
    ///
    /// A name has up to three categories. They end with its first `-`, and with its first `/` and
    /// its first `:` unless a `-` precedes these. So `acme/orders-42` has `acme/` and
    /// `acme/orders-`. Stored indexes depend on this rule.
    ///
    /// @param prefix the category with its separator, of at most 100 characters
    record Category(String prefix) implements FilterTerm {
        private static final int LENGTH_MAX = 100;

        @Override
        public long hash(long seed) {
            return hashText(prefix, seed + 3);
        }

        /// {@return the narrowest category of all names with a prefix; empty if they share none}
        public static Optional<Category> covering(String prefix) {
            Category[] last = new Category[1];
            forEachOf(prefix, category -> last[0] = category);
            return Optional.ofNullable(last[0]);
        }

        private static void forEachOf(String name, Consumer<? super Category> visitor) {
            int length = Math.min(name.length(), LENGTH_MAX);
            for (int i = 0; i < length; i++) {
                char each = name.charAt(i);
                if (each == '-' || ((each == '/' || each == ':') && name.indexOf(each) == i)) {
                    visitor.accept(new Category(name.substring(0, i + 1)));
                    if (each == '-') {
                        return;
                    }
                }
            }
        }
    }

    private static long hashText(String text, long seed) {
        return XxHash64.hash(text.getBytes(StandardCharsets.UTF_8), seed);
    }

    /// Visits the terms of a transaction's events, some of them perhaps several times.
    static void forEach(Transaction transaction, Consumer<FilterTerm> visitor) {
        for (String type : transaction.types()) {
            visitor.accept(new Typed(type));
        }
        for (StreamKey stream : transaction.streams()) {
            Category.forEachOf(stream.stream(), visitor);
        }
        Events events = transaction.events();
        while (events.next()) {
            if (events.tagCount() > 0) {
                events.tags().forEach(tag -> visitor.accept(new Tagged(tag)));
            }
        }
    }
}
