package io.ridgeline.server.setup;

import static io.ridgeline.server.setup.Der.element;
import static io.ridgeline.server.setup.Der.objectId;
import static io.ridgeline.server.setup.Der.sequence;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/// A certificate authority, which issues the certificates of nodes (RFC 5280).
///
/// @param chain its certificate, then those of its issuers
record Authority(List<X509Certificate> chain, PrivateKey key) {
    private static final Duration OWN_LIFE = Duration.ofDays(20 * 365);

    /// Apple's systems refuse server certificates for more than 825 days.
    private static final Duration NODE_LIFE = Duration.ofDays(2 * 365);

    /// Allows for hosts whose clocks are behind.
    private static final Duration BACKDATING = Duration.ofDays(1);

    private static final String SUBJECT_KEY_ID = "2.5.29.14";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final int KEY_ID_BYTES = 20;
    private static final int SERIAL_BITS = 127;

    /// The certificate of a node.
    ///
    /// @param pem its private key, itself, and the intermediate authorities
    record Issued(String pem, Instant expiry) {}

    /// {@return a new authority, which signs its own certificate}
    static Authority create(Instant now) throws GeneralSecurityException {
        KeyPair keys = newKeys();
        // Browsers confuse two authorities with the same name.
        X500Principal name =
                new X500Principal(
                        "CN=Ridgeline authority %08x".formatted(new SecureRandom().nextInt()));
        X509Certificate certificate =
                sign(
                        name,
                        keys.getPrivate(),
                        name,
                        keys.getPublic(),
                        now,
                        now.plus(OWN_LIFE),
                        critical(BASIC_CONSTRAINTS, sequence(Der.yes())),
                        // keyCertSign and cRLSign
                        critical(KEY_USAGE, Der.bits(1, (byte) 0x06)),
                        extension(SUBJECT_KEY_ID, keyId(keys.getPublic())));
        return new Authority(List.of(certificate), keys.getPrivate());
    }

    /// {@return an existing authority}
    ///
    /// @param certificates in PEM, its own first
    /// @param key in PEM
    static Authority of(String certificates, String key, Instant now)
            throws GeneralSecurityException {
        List<X509Certificate> chain = Pem.certificates(certificates);
        if (chain.isEmpty()) {
            throw new CertificateException("there is no certificate in PEM");
        }
        X509Certificate own = chain.getFirst();
        if (own.getBasicConstraints() < 0) {
            throw new CertificateException(
                    "the certificate "
                            + own.getSubjectX500Principal()
                            + " may not issue others: it lacks CA:TRUE");
        } else if (own.getNotAfter().toInstant().isBefore(now)) {
            throw new CertificateException(
                    "the certificate expired at " + own.getNotAfter().toInstant());
        }
        return new Authority(chain, Pem.privateKey(key, own.getPublicKey()));
    }

    /// {@return a certificate for a host, and for calls on that host itself}
    Issued issue(String node, String host, Instant now) throws GeneralSecurityException {
        return issue(node, host, now, NODE_LIFE);
    }

    Issued issue(String node, String host, Instant now, Duration life)
            throws GeneralSecurityException {
        X509Certificate own = chain.getFirst();
        KeyPair keys = newKeys();
        List<byte[]> extensions = new ArrayList<>();
        extensions.add(critical(BASIC_CONSTRAINTS, sequence()));
        // digitalSignature
        extensions.add(critical(KEY_USAGE, Der.bits(7, (byte) 0x80)));
        extensions.add(extension(EXTENDED_KEY_USAGE, sequence(objectId(SERVER_AUTHENTICATION))));
        extensions.add(
                extension(
                        ALTERNATIVE_NAMES,
                        sequence(
                                names(host)
                                        .map(Authority::alternativeName)
                                        .toArray(byte[][]::new))));
        extensions.add(extension(SUBJECT_KEY_ID, keyId(keys.getPublic())));
        byte[] ownId = own.getExtensionValue(SUBJECT_KEY_ID);
        if (ownId != null) {
            extensions.add(
                    extension(
                            AUTHORITY_KEY_ID,
                            sequence(element(Der.CONTEXT, Der.contents(Der.contents(ownId))))));
        }
        Instant expiry =
                Stream.of(now.plus(life), own.getNotAfter().toInstant())
                        .sorted()
                        .findFirst()
                        .orElseThrow();
        X509Certificate certificate =
                sign(
                        own.getSubjectX500Principal(),
                        key,
                        new X500Principal("CN=Ridgeline node " + node),
                        keys.getPublic(),
                        now,
                        expiry,
                        extensions.toArray(byte[][]::new));
        try {
            certificate.verify(own.getPublicKey());
        } catch (SignatureException e) {
            throw new SignatureException(
                    "the key does not belong to the certificate " + own.getSubjectX500Principal(),
                    e);
        }
        List<X509Certificate> sent = new ArrayList<>(List.of(certificate));
        chain.stream()
                .filter(each ->
                        !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()))
                .forEach(sent::add);
        return new Issued(
                Pem.of(keys.getPrivate()) + Pem.of(sent), certificate.getNotAfter().toInstant());
    }

    /// One name that the constraints of an authority exclude would make the whole certificate
    /// invalid.
    private Stream<String> names(String host) {
        boolean isConstrained =
                chain.stream().anyMatch(each -> each.getExtensionValue(NAME_CONSTRAINTS) != null);
        return isConstrained
                ? Stream.of(host)
                : Stream.of(host, "localhost", "127.0.0.1").distinct();
    }

    private static byte[] alternativeName(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? element(Der.CONTEXT + DNS_NAME, host.getBytes(StandardCharsets.US_ASCII))
                : element(Der.CONTEXT + IP_ADDRESS, address);
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return element(
                Der.OCTET_STRING,
                Arrays.copyOf(
                        MessageDigest.getInstance("SHA-256").digest(key.getEncoded()),
                        KEY_ID_BYTES));
    }

    private static byte[] extension(String id, byte[] value) {
        return sequence(objectId(id), element(Der.OCTET_STRING, value));
    }

    private static byte[] critical(String id, byte[] value) {
        return sequence(objectId(id), Der.yes(), element(Der.OCTET_STRING, value));
    }

    private static X509Certificate sign(
            X500Principal issuer,
            PrivateKey issuerKey,
            X500Principal subject,
            PublicKey subjectKey,
            Instant now,
            Instant expiry,
            byte[]... extensions)
            throws GeneralSecurityException {
        Signature signature;
        byte[] algorithm;
        switch (issuerKey.getAlgorithm()) {
            case "EC" -> {
                signature = Signature.getInstance("SHA256withECDSA");
                algorithm = sequence(objectId("1.2.840.10045.4.3.2"));
            }
            case "RSA" -> {
                signature = Signature.getInstance("SHA256withRSA");
                algorithm = sequence(objectId("1.2.840.113549.1.1.11"), Der.nothing());
            }
            default ->
                    throw new SignatureException(
                            "the key is of the type "
                                    + issuerKey.getAlgorithm()
                                    + ", expected RSA or EC, which all browsers accept");
        }
        byte[] body =
                sequence(
                        element(Der.EXPLICIT, Der.integer(BigInteger.TWO)),
                        Der.integer(
                                new BigInteger(SERIAL_BITS, new SecureRandom())
                                        .add(BigInteger.ONE)),
                        algorithm,
                        issuer.getEncoded(),
                        sequence(Der.time(now.minus(BACKDATING)), Der.time(expiry)),
                        subject.getEncoded(),
                        subjectKey.getEncoded(),
                        element(Der.EXPLICIT + 3, sequence(extensions)));
        signature.initSign(issuerKey);
        signature.update(body);
        return Pem.certificate(sequence(body, algorithm, Der.bits(0, signature.sign())));
    }
}
