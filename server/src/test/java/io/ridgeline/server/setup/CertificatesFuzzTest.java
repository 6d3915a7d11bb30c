package io.ridgeline.server.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.tck.Fuzzer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class CertificatesFuzzTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    /// An authority with name constraints, only for this test. A new one would change the inputs in
    /// each run.
    private static final String CERTIFICATE =
"""
MIIBmzCCAUGgAwIBAgIUM7zAHtGzQKYBs8sTgX/sOiodVdMwCgYIKoZIzj0EAwIw
DzENMAsGA1UEAwwEdGVzdDAgFw0yNzAxMDcyMDU0MDdaGA8yMTI2MTIxNDIwNTQw
N1owDzENMAsGA1UEAwwEdGVzdDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABMnL
ziHWWxGKOJ8BMaDYJYqo58qozlRaBlK4A4Izh8FtLYArula5JC2YH5ACM51tK/d6
QG8PEOIvS4hfJ45Wpb6jeTB3MB0GA1UdDgQWBBQ79XYkhjnPEBYRjtKUq70B2t28
fTAfBgNVHSMEGDAWgBQ79XYkhjnPEBYRjtKUq70B2t28fTAPBgNVHRMBAf8EBTAD
AQH/MCQGA1UdHgQdMBugGTALgglsb2NhbGhvc3QwCocICgAAAP8AAAAwCgYIKoZI
zj0EAwIDSAAwRQIhAPFavu6ekRrjlfYf22TUxD2xl0e4gAJQF5x1MUqrlI//AiA/
Jc9TfdENjUi200Uf4V43txcnc8aZBx6jh2XfFxpR4w==
""";

    private static final String KEY =
"""
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg4dPMZYE1okQWXn03
tEZypIpBKv1D44gpTtuLj4oV0m+hRANCAATJy84h1lsRijifATGg2CWKqOfKqM5U
WgZSuAOCM4fBbS2AK7pWuSQtmB+QAjOdbSv3ekBvDxDiL0uIXyeOVqW+
""";

    private final Authority authority =
            Authority.of(pem("CERTIFICATE", CERTIFICATE), pem("PRIVATE KEY", KEY), NOW);
    private final X509Certificate own = authority.chain().getFirst();

    CertificatesFuzzTest() throws GeneralSecurityException {}

    private static String pem(String label, String base64) {
        return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted(label, base64);
    }

    @Test
    void theContentsOfAnElementAreWithinItsBytes() {
        Fuzzer.of(Der.sequence(Der.yes()), Der.element(Der.OCTET_STRING, new byte[200]))
                .refusing(GeneralSecurityException.class)
                .run(input ->
                        assertThat(Der.contents(input).length)
                                .isLessThanOrEqualTo(input.length - 2));
    }

    @Test
    void certificatesInPemAreReadOrRefused() throws GeneralSecurityException {
        Fuzzer.ofText(Pem.of(List.of(own, own)))
                .refusing(GeneralSecurityException.class)
                .dividingRoundsBy(5)
                .run(input -> Pem.certificates(new String(input, ISO_8859_1)));
    }

    @Test
    void aKeyInPemIsReadOrRefused() {
        Fuzzer.ofText(Pem.of(authority.key()))
                .refusing(GeneralSecurityException.class)
                .dividingRoundsBy(5)
                .run(input -> Pem.privateKey(new String(input, ISO_8859_1), own.getPublicKey()));
    }

    @Test
    void aDamagedAuthorityIssuesOrIsRefused() throws GeneralSecurityException {
        String key = Pem.of(authority.key());
        Fuzzer.of(own.getEncoded())
                .refusing(GeneralSecurityException.class)
                .dividingRoundsBy(10)
                .run(input -> {
                    String pem = pem("CERTIFICATE", Base64.getEncoder().encodeToString(input));
                    Authority.of(pem, key, NOW).issue("n1", "10.0.0.1", NOW);
                });
    }
}
