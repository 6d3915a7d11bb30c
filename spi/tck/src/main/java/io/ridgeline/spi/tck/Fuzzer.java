package io.ridgeline.spi.tck;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/// Feeds a parser with mutations of valid input. The parser must return, or throw one of the named
/// refusals with a message, in bounded time and with bounded allocation.
///
/// ```java
/// Fuzzer.of(encode(first), encode(second)).refusing(IOException.class).run(Codec::decode);
/// ```
///
/// The system property `fuzz.rounds` sets the number of inputs (default 5,000), and `fuzz.seed` the
/// seed (default 1). The same samples and seed give the same inputs. A failure names the seed and
/// the input.
public final class Fuzzer {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final List<byte[]> samples;
    private final List<Class<? extends Exception>> refusals = new ArrayList<>();
    private final long seed = Long.getLong("fuzz.seed", 1);
    private int rounds = Integer.getInteger("fuzz.rounds", 5_000);
    private UnaryOperator<byte[]> seal = UnaryOperator.identity();
    private long allocatedBytesMax = 4 << 20;
    private Duration timeout = Duration.ofSeconds(20);

    /// The code under test. It may assert more, for example that a result can be encoded again.
    @FunctionalInterface
    public interface Parser {
        /// Parses one input. All calls come from one thread, which is not the test's. The same
        /// input may come twice.
        ///
        /// @param input a copy, which the parser may change
        /// @throws Exception if the parser refuses the input
        void parse(byte[] input) throws Exception;
    }

    private Fuzzer(List<byte[]> samples) {
        if (samples.isEmpty()) {
            throw new IllegalArgumentException("a fuzzer needs at least one sample");
        }
        this.samples = samples;
    }

    /// {@return a fuzzer that mutates the samples}
    ///
    /// @param samples inputs that the parser must accept
    public static Fuzzer of(Collection<byte[]> samples) {
        return new Fuzzer(List.copyOf(samples));
    }

    /// {@return a fuzzer that mutates the samples}
    ///
    /// @param samples inputs that the parser must accept
    public static Fuzzer of(byte[]... samples) {
        return of(List.of(samples));
    }

    /// {@return a fuzzer that mutates the UTF-8 of the samples}
    ///
    /// @param samples texts that the parser must accept
    public static Fuzzer ofText(String... samples) {
        return of(Arrays.stream(samples).map(sample -> sample.getBytes(UTF_8)).toList());
    }

    /// Names an exception with which the parser may refuse an input. Call it once for each.
    ///
    /// @param refusal the class, which includes its subclasses
    /// @return this fuzzer
    public Fuzzer refusing(Class<? extends Exception> refusal) {
        refusals.add(refusal);
        return this;
    }

    /// Repairs the checksums of three in four inputs, so that they reach the code behind the check.
    ///
    /// @param seal gets a mutated input of any length, which it may change and return
    /// @return this fuzzer
    public Fuzzer sealing(UnaryOperator<byte[]> seal) {
        this.seal = seal;
        return this;
    }

    /// Limits what the parser's thread allocates on the heap for one input, garbage included.
    ///
    /// @param bytes the limit, which is 4 MiB by default
    /// @return this fuzzer
    public Fuzzer allocatingAtMost(long bytes) {
        allocatedBytesMax = bytes;
        return this;
    }

    /// Limits the time for one input.
    ///
    /// @param timeout the limit, which is 20 seconds by default, to allow for a busy machine
    /// @return this fuzzer
    public Fuzzer takingAtMost(Duration timeout) {
        this.timeout = timeout;
        return this;
    }

    /// Runs fewer rounds, for a parser that needs files or cryptography for each input.
    ///
    /// @param divisor divides the number of rounds
    /// @return this fuzzer
    public Fuzzer dividingRoundsBy(int divisor) {
        rounds = Math.ceilDiv(rounds, divisor);
        return this;
    }

    /// Runs the parser on each sample, and then on the mutations.
    ///
    /// @param parser the code under test
    /// @throws AssertionError for the first input on which the parser breaks a rule
    public void run(Parser parser) {
        // A daemon, because a parser in an endless loop cannot be stopped.
        ExecutorService thread =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().name("fuzzer").daemon().factory());
        try {
            for (byte[] sample : samples) {
                check(thread, parser, sample, List.of(), "a valid sample");
            }
            Random random = new Random(seed);
            Mutator mutator = new Mutator(samples, random);
            for (int round = 1; round <= rounds; round++) {
                byte[] mutated = mutator.next();
                byte[] input = random.nextInt(4) == 0 ? mutated : seal.apply(mutated);
                check(thread, parser, input, refusals, "round " + round);
            }
        } finally {
            thread.shutdownNow();
        }
    }

    private void check(
            ExecutorService thread,
            Parser parser,
            byte[] input,
            List<Class<? extends Exception>> allowed,
            String origin) {
        try {
            thread.submit(() -> checkAllocation(parser, input, allowed))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new AssertionError(describe(origin, input, cause), cause);
        } catch (TimeoutException e) {
            throw new AssertionError(describe(origin, input, "no result after " + timeout), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(describe(origin, input, "interrupted"), e);
        }
    }

    private long checkAllocation(
            Parser parser, byte[] input, List<Class<? extends Exception>> allowed)
            throws Exception {
        long bytes = allocatedBytes(parser, input, allowed);
        if (bytes > allocatedBytesMax) {
            // The first run of a path also loads its classes.
            bytes = allocatedBytes(parser, input, allowed);
        }
        if (bytes > allocatedBytesMax) {
            throw new AssertionError(
                    "allocated " + bytes + " bytes, but the limit is " + allocatedBytesMax);
        }
        return bytes;
    }

    private static long allocatedBytes(
            Parser parser, byte[] input, List<Class<? extends Exception>> allowed)
            throws Exception {
        byte[] copy = input.clone();
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            parser.parse(copy);
        } catch (Exception e) {
            if (allowed.stream().noneMatch(refusal -> refusal.isInstance(e))) {
                throw e;
            }
            String message = e.getMessage();
            // The second case is the message of a cause that had none.
            if (message == null || message.isBlank() || message.endsWith(": null")) {
                throw new AssertionError("refused without a reason: " + e, e);
            }
        }
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    private String describe(String origin, byte[] input, Object problem) {
        return problem
                + "\n  in "
                + origin
                + " with -Dfuzz.seed="
                + seed
                + "\n  input of "
                + input.length
                + " bytes: "
                + HexFormat.of().formatHex(input, 0, Math.min(input.length, 2_048))
                + (input.length > 2_048 ? "..." : "");
    }
}
