package io.ridgeline.spi.tck;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/// Makes the inputs of a [Fuzzer]: each is a sample with one to four random changes.
final class Mutator {
    /// Values at which lengths and counts overflow, change their sign, or exhaust the memory.
    private static final long[] EXTREMES = {
        0,
        1,
        -1,
        -2,
        0x7f,
        0x80,
        0xff,
        0x7fff,
        0x8000,
        0xffff,
        1 << 24,
        1 << 28,
        1 << 30,
        Integer.MAX_VALUE - 16,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        0xffff_ffffL,
        1L << 32,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    private final List<byte[]> samples;
    private final Random random;

    Mutator(List<byte[]> samples, Random random) {
        this.samples = samples;
        this.random = random;
    }

    byte[] next() {
        byte[] input = sample();
        for (int left = random.nextBoolean() ? 1 : random.nextInt(2, 5); left > 0; left--) {
            input = mutate(input);
        }
        return input;
    }

    private byte[] mutate(byte[] input) {
        if (input.length == 0) {
            return noise();
        }
        // Headers are short and decide the most.
        int at = random.nextInt(random.nextInt(4) == 0 ? Math.min(32, input.length) : input.length);
        return switch (random.nextInt(11)) {
            case 0 -> overwrite(input, at, (byte) (input[at] ^ (1 << random.nextInt(8))));
            case 1 -> overwrite(input, at, (byte) (input[at] + (random.nextBoolean() ? 1 : -1)));
            case 2 -> overwrite(input, at, noise());
            case 3 -> Arrays.copyOf(input, at);
            case 4 -> replace(input, at, random.nextInt(1, 17));
            case 5 -> replace(input, random.nextInt(input.length + 1), 0, noise());
            case 6 -> replace(input, at, random.nextInt(17), slice(sample()));
            case 7 -> replace(input, at, 0, repeated(slice(input)));
            case 8 -> replace(input, at, 1, varint(extreme()));
            default -> overwrite(input, at, fixedWidth(extreme()));
        };
    }

    private byte[] sample() {
        return samples.get(random.nextInt(samples.size()));
    }

    private long extreme() {
        return EXTREMES[random.nextInt(EXTREMES.length)];
    }

    private byte[] noise() {
        byte[] bytes = new byte[random.nextInt(1, 5)];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] slice(byte[] source) {
        int from = random.nextInt(source.length + 1);
        int length = random.nextInt(1, random.nextBoolean() ? 5 : 65);
        return Arrays.copyOfRange(source, from, Math.min(source.length, from + length));
    }

    /// Repetition makes long numbers, long lists and deep nesting.
    private byte[] repeated(byte[] part) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int left = 1 << random.nextInt(8); left > 0; left--) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }

    private byte[] fixedWidth(long value) {
        byte[] bytes = new byte[1 << random.nextInt(4)];
        boolean isBigEndian = random.nextBoolean();
        for (int i = 0; i < bytes.length; i++) {
            bytes[isBigEndian ? bytes.length - 1 - i : i] = (byte) (value >>> (8 * i));
        }
        return bytes;
    }

    private static byte[] varint(long value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.write((int) (rest | 0x80));
        }
        out.write((int) rest);
        return out.toByteArray();
    }

    private static byte[] overwrite(byte[] input, int at, byte... bytes) {
        return replace(input, at, bytes.length, bytes);
    }

    private static byte[] replace(byte[] input, int at, int length, byte... bytes) {
        int end = Math.min(input.length, at + length);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(input, 0, at);
        out.writeBytes(bytes);
        out.write(input, end, input.length - end);
        return out.toByteArray();
    }
}
