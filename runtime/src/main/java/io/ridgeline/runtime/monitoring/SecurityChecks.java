package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.spi.NodeId;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Supplier;

/// The rules for the findings about logins and certificates. For one thread.
public final class SecurityChecks {
    private static final Duration WARNING_MAX = Duration.ofDays(30);

    /// Short-lived certificates are renewed automatically, usually after two thirds of their life.
    private static final int WARNING_SHARE_OF_LIFE = 5;

    private static final int ITEMS_MAX = 10;

    private final AccessControl access;
    private final Supplier<SortedMap<NodeId, SortedSet<String>>> fileDifferences;
    private final Supplier<List<X509Certificate>> certificates;
    private final Duration patience;
    private final Map<NodeId, Long> differentSinceNanos = new HashMap<>();

    /// @param fileDifferences the users that differ in the file of each peer
    /// @param certificates the certificate of this node and its issuers
    /// @param patience the time that an operator has to copy a file to all nodes
    public SecurityChecks(
            AccessControl access,
            Supplier<SortedMap<NodeId, SortedSet<String>>> fileDifferences,
            Supplier<List<X509Certificate>> certificates,
            Duration patience) {
        this.access = access;
        this.fileDifferences = fileDifferences;
        this.certificates = certificates;
        this.patience = patience;
    }

    /// Registers the meter of the certificate, if there is one.
    public void register(MeterRegistry registry) {
        if (!certificates.get().isEmpty()) {
            Gauge.builder(
                            "ridgeline.certificate.expiry.timestamp.seconds",
                            () ->
                                    firstToExpire(certificates.get())
                                            .map(each ->
                                                    each.getNotAfter().toInstant().getEpochSecond())
                                            .orElse(0L))
                    .description("Time at which the certificate of this node expires")
                    .register(registry);
        }
    }

    boolean hasLogins() {
        return access.isEnabled();
    }

    void check(HealthFindings findings, long nowNanos) {
        access.fileProblems().stream()
                .limit(ITEMS_MAX)
                .forEach(problem -> findings.add(HealthCode.USERS_FILE_INVALID, problem));
        access.starredUsers().stream()
                .limit(ITEMS_MAX)
                .forEach(user ->
                        findings.add(
                                HealthCode.PREFIX_WITH_STAR,
                                "user "
                                        + user
                                        + " has a prefix whose final * is part of the names"));
        access.keyProblem()
                .ifPresent(problem -> findings.add(HealthCode.PROVIDER_KEYS_UNAVAILABLE, problem));
        certificateProblem(certificates.get(), Instant.now())
                .ifPresent(problem -> findings.add(HealthCode.CERTIFICATE_EXPIRING, problem));
        SortedMap<NodeId, SortedSet<String>> differences = fileDifferences.get();
        differentSinceNanos.keySet().retainAll(differences.keySet());
        differences.forEach((peer, names) -> {
            if (nowNanos - differentSinceNanos.computeIfAbsent(peer, _ -> nowNanos)
                    >= patience.toNanos()) {
                findings.add(
                        HealthCode.USERS_DIFFER,
                        "its file with the users differs from that of node %s in: %s%s"
                                .formatted(
                                        peer,
                                        String.join(", ", names.stream().limit(ITEMS_MAX).toList()),
                                        names.size() > ITEMS_MAX ? ", …" : ""));
            }
        });
    }

    private static Optional<X509Certificate> firstToExpire(List<X509Certificate> chain) {
        return chain.stream().min(Comparator.comparing(each -> each.getNotAfter().toInstant()));
    }

    /// {@return why clients refuse a chain of certificates, or soon will}
    public static Optional<String> certificateProblem(List<X509Certificate> chain, Instant now) {
        return firstToExpire(chain)
                .flatMap(certificate -> {
                    Instant begin = certificate.getNotBefore().toInstant();
                    Instant end = certificate.getNotAfter().toInstant();
                    Duration left = Duration.between(now, end);
                    String name = "the certificate " + certificate.getSubjectX500Principal();
                    if (left.isNegative()) {
                        return Optional.of(name + " expired at " + end);
                    } else if (now.isBefore(begin)) {
                        return Optional.of(name + " is not valid before " + begin);
                    }
                    return left.compareTo(WARNING_MAX) < 0
                                    && left.compareTo(
                                                    Duration.between(begin, end)
                                                            .dividedBy(WARNING_SHARE_OF_LIFE))
                                            < 0
                            ? Optional.of(name + " expires at " + end)
                            : Optional.empty();
                });
    }
}
