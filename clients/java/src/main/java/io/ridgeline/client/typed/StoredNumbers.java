package io.ridgeline.client.typed;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Finds the values that Jackson changes to make them fit, such as 9.99 or null in an `int`.
final class StoredNumbers {
    /// A `byte[]` is missing, because other languages write bytes without a sign.
    static final Set<Class<?>> CHECKED =
            Set.of(
                    boolean.class,
                    boolean[].class,
                    char.class,
                    byte.class,
                    Byte.class,
                    short.class,
                    Short.class,
                    short[].class,
                    int.class,
                    Integer.class,
                    int[].class,
                    OptionalInt.class,
                    AtomicInteger.class,
                    long.class,
                    Long.class,
                    long[].class,
                    OptionalLong.class,
                    AtomicLong.class,
                    BigInteger.class,
                    float.class,
                    Float.class,
                    float[].class,
                    double.class,
                    Double.class,
                    double[].class,
                    OptionalDouble.class);

    /// A primitive would get its default in place of a value that was stored as absent.
    static final class NoValueException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        NoValueException(String stored, Class<?> primitive) {
            super(
                    "%s does not fit the type %s. Use its wrapper class, or raise the schema and add an upcaster. To read null as 0 or false, add @JsonSetter(nulls = Nulls.AS_EMPTY) to the component"
                            .formatted(stored, primitive));
        }
    }

    private StoredNumbers() {}

    /// @throws NoValueException for the texts that Jackson takes for null
    static void requireValue(String stored, Class<?> primitive) {
        if (primitive == char.class
                ? stored.isEmpty()
                : stored.isBlank() || stored.equals("null")) {
            throw new NoValueException('"' + stored + '"', primitive);
        }
    }

    /// Floating-point numbers may round a fraction, but neither an integer, nor to zero or
    /// infinity.
    ///
    /// @param stored a number in JSON
    /// @param read what Jackson has made of it
    /// @throws IllegalArgumentException if that is another number
    static void requireFit(String stored, boolean isInteger, @Nullable Object read) {
        Object value = unwrap(read);
        boolean fits;
        if (value instanceof Double || value instanceof Float) {
            double number = ((Number) value).doubleValue();
            if (!Double.isFinite(number)) {
                // Mappers can be told to write NaN and Infinity without quotes.
                fits = !Character.isDigit(stored.charAt(stored.length() - 1));
            } else if (isInteger) {
                fits =
                        isEqual(stored, value)
                                || new BigDecimal(stored).compareTo(new BigDecimal(number)) == 0
                                || isShortestForm(stored, number);
            } else {
                fits = number != 0 || new BigDecimal(stored).signum() == 0;
            }
        } else if (value instanceof Boolean) {
            fits = stored.equals("0") || stored.equals("1");
        } else {
            // Jackson itself refuses an integer that is too large, except for a byte.
            fits =
                    !(value instanceof Number)
                            || (isInteger && !(value instanceof Byte))
                            || isEqual(stored, value);
        }
        if (!fits) {
            throw new IllegalArgumentException(
                    "the number %s would be read as %s. Use a type that holds it, or raise the schema and add an upcaster"
                            .formatted(stored, value));
        }
    }

    private static boolean isEqual(String stored, Object value) {
        return new BigDecimal(stored).compareTo(new BigDecimal(value.toString())) == 0;
    }

    /// JavaScript writes a large `double` as its significant digits, padded with zeros.
    private static boolean isShortestForm(String stored, double number) {
        BigDecimal exact = new BigDecimal(stored).stripTrailingZeros();
        return exact.scale() < 0 && exact.precision() <= 17 && exact.doubleValue() == number;
    }

    private static @Nullable Object unwrap(@Nullable Object read) {
        if (read instanceof OptionalInt number && number.isPresent()) {
            return number.getAsInt();
        } else if (read instanceof OptionalLong number && number.isPresent()) {
            return number.getAsLong();
        } else if (read instanceof OptionalDouble number && number.isPresent()) {
            return number.getAsDouble();
        }
        return read;
    }
}
