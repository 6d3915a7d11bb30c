package io.ridgeline.server.setup;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Certificates and keys as text (RFC 7468).
final class Pem {
    private static final Pattern BLOCK =
            Pattern.compile("(?s)-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END");
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";

    private Pem() {}

    static String of(List<X509Certificate> certificates) throws GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            text.append(block(CERTIFICATE, certificate.getEncoded()));
        }
        return text.toString();
    }

    static String of(PrivateKey key) {
        return block(KEY, key.getEncoded());
    }

    private static String block(String label, byte[] bytes) {
        return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
                .formatted(
                        label, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes));
    }

    /// {@return the certificates in a text, in their order}
    static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (MatchResult block : BLOCK.matcher(text).results().toList()) {
            if (block.group(1).equals(CERTIFICATE)) {
                certificates.add(certificate(bytes(block)));
            }
        }
        return certificates;
    }

    private static byte[] bytes(MatchResult block) throws GeneralSecurityException {
        try {
            return Base64.getMimeDecoder().decode(block.group(2));
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException(
                    "the block %s is damaged: it is not Base64".formatted(block.group(1)), e);
        }
    }

    static X509Certificate certificate(byte[] encoded) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(encoded));
    }

    /// {@return the first private key in a text, in PKCS 8, PKCS 1 or SEC 1}
    ///
    /// @param partner its public key
    static PrivateKey privateKey(String text, PublicKey partner) throws GeneralSecurityException {
        MatchResult block =
                BLOCK.matcher(text)
                        .results()
                        .filter(each -> each.group(1).endsWith(KEY))
                        .findFirst()
                        .orElseThrow(() ->
                                new InvalidKeySpecException("it contains no private key in PEM"));
        if (block.group().contains("ENCRYPTED")) {
            throw new InvalidKeySpecException(
                    "the key is encrypted; decrypt a copy with 'openssl pkey -in FILE -out COPY'");
        }
        byte[] bytes = bytes(block);
        if (!block.group(1).equals(KEY)) {
            // PKCS 8 adds the algorithm, with which the public key begins.
            byte[] algorithm = Der.sequence(Der.contents(Der.contents(partner.getEncoded())));
            bytes =
                    Der.sequence(
                            Der.integer(BigInteger.ZERO),
                            algorithm,
                            Der.element(Der.OCTET_STRING, bytes));
        }
        try {
            return KeyFactory.getInstance(partner.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(bytes));
        } catch (InvalidKeySpecException e) {
            throw new InvalidKeySpecException(
                    "the key is damaged, or is not of the certificate's type, "
                            + partner.getAlgorithm(),
                    e);
        }
    }
}
