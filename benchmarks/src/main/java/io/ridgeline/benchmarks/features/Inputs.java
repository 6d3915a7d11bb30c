package io.ridgeline.benchmarks.features;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The two sets of inputs. Tune on the first only, so that the second shows whether a gain holds.
enum Inputs {
    /// Short names, and orders with one line, which have about 260 bytes of JSON.
    SMALL(1, "", 1, "abcdefghijklmnopqrstuvwxyz0123456789"),
    /// Ten times as many events, long names, and orders with up to three lines whose text needs
    /// escapes and is not ASCII.
    LARGE(10, "tenant.7f3a9c2e.shop.", 3, "abcdefghijklmnopqrstuvwxyzäéñßж中\"/");

    private static final int WORDS = 2_000;

    private final int scale;
    private final String namespace;
    private final int linesMax;
    private final String letters;

    @SuppressWarnings("ImmutableEnumChecker") // The list cannot be changed.
    private final List<String> words;

    Inputs(int scale, String namespace, int linesMax, String letters) {
        this.scale = scale;
        this.namespace = namespace;
        this.linesMax = linesMax;
        this.letters = letters;
        words = Stream.generate(this::newWord).limit(WORDS).toList();
    }

    static int random(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }

    /// {@return a name that is new, and begins with a prefix}
    static String unique(String prefix) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return prefix + new UUID(random.nextLong(), random.nextLong());
    }

    int scaled(int count) {
        return count * scale;
    }

    /// {@return the prefix of the streams of a category}
    String prefix(String category) {
        return namespace + category + "-";
    }

    /// {@return a random one of some streams, which no other caller uses}
    String own(String category, int caller, int streams) {
        return prefix(category) + (random(streams / Rows.CALLERS) * Rows.CALLERS + caller);
    }

    Shop.Ordered order() {
        return order("c" + random(1_000_000));
    }

    Shop.Ordered order(String customer) {
        return order(customer, 1 + random(linesMax));
    }

    /// {@return an order whose lines have about 100 bytes each}
    Shop.Ordered order(String customer, int lines) {
        return new Shop.Ordered(
                customer, unique(""), text(8), Stream.generate(this::line).limit(lines).toList());
    }

    private Shop.Line line() {
        return new Shop.Line("SKU-" + random(1_000_000), text(6), 1 + random(9), random(100_000));
    }

    private String text(int count) {
        return Stream.generate(() -> words.get(random(WORDS)))
                .limit(count)
                .collect(Collectors.joining(" "));
    }

    private String newWord() {
        StringBuilder word = new StringBuilder();
        for (int left = 4 + random(6); left > 0; left--) {
            word.append(letters.charAt(random(letters.length())));
        }
        return word.toString();
    }
}
