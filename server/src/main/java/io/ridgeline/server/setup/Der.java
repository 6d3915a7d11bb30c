package io.ridgeline.server.setup;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.stream.Stream;

/// The few elements of DER (ITU-T X.690) that certificates need (decision 4).
final class Der {
    static final int OCTET_STRING = 0x04;

    /// The first tag of the context-specific class.
    static final int CONTEXT = 0x80;

    /// The same, for an element that contains others.
    static final int EXPLICIT = 0xA0;

    /// RFC 5280, 4.1.2.5.
    private static final int UTC_TIME_YEARS_END = 2050;

    private Der() {}

    static byte[] element(int tag, byte[]... contents) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int length = Stream.of(contents).mapToInt(each -> each.length).sum();
        if (length < 0x80) {
            out.write(length);
        } else {
            int bytes =
                    Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length), Byte.SIZE);
            out.write(0x80 | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >>> (Byte.SIZE * i));
            }
        }
        Stream.of(contents).forEach(out::writeBytes);
        return out.toByteArray();
    }

    static byte[] sequence(byte[]... elements) {
        return element(0x30, elements);
    }

    static byte[] yes() {
        return element(0x01, new byte[] {-1});
    }

    static byte[] integer(BigInteger value) {
        return element(0x02, value.toByteArray());
    }

    static byte[] bits(int unusedBits, byte... bytes) {
        return element(0x03, new byte[] {(byte) unusedBits}, bytes);
    }

    static byte[] nothing() {
        return element(0x05);
    }

    /// @param dotted such as `2.5.29.17`
    static byte[] objectId(String dotted) {
        int[] arcs = Stream.of(dotted.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(40 * arcs[0] + arcs[1]);
        for (int arc : Arrays.copyOfRange(arcs, 2, arcs.length)) {
            for (int shift = 28; shift > 0; shift -= 7) {
                if (arc >>> shift != 0) {
                    out.write(0x80 | (arc >>> shift));
                }
            }
            out.write(arc & 0x7F);
        }
        return element(0x06, out.toByteArray());
    }

    static byte[] time(Instant time) {
        var utc = time.atOffset(ZoneOffset.UTC);
        boolean isShort = utc.getYear() < UTC_TIME_YEARS_END;
        String text =
                DateTimeFormatter.ofPattern(isShort ? "uuMMddHHmmss'Z'" : "uuuuMMddHHmmss'Z'")
                        .format(utc);
        return element(isShort ? 0x17 : 0x18, text.getBytes(StandardCharsets.US_ASCII));
    }

    /// {@return the contents of the first element in some bytes}
    ///
    /// @throws CertificateParsingException if the element reaches beyond them. The JDK does not
    ///   check the value of an extension that is not critical
    static byte[] contents(byte[] encoded) throws CertificateParsingException {
        int first = encoded.length < 2 ? 0 : Byte.toUnsignedInt(encoded[1]);
        int lengthBytes = first < 0x80 ? 0 : first - 0x80;
        int start = 2 + lengthBytes;
        if (start <= encoded.length) {
            BigInteger length =
                    lengthBytes == 0
                            ? BigInteger.valueOf(first)
                            : new BigInteger(1, encoded, 2, lengthBytes);
            if (length.compareTo(BigInteger.valueOf(encoded.length - start)) <= 0) {
                return Arrays.copyOfRange(encoded, start, start + length.intValue());
            }
        }
        throw new CertificateParsingException("the certificate is damaged: an element is cut off");
    }
}
