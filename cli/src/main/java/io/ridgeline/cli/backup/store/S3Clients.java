package io.ridgeline.cli.backup.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// Configures clients of S3, and of the servers that imitate it.
public final class S3Clients {
    private static final int ATTEMPTS = 8;

    /// Ends an upload that hangs; the socket's timeout covers only reading.
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(5);

    private S3Clients() {}

    /// {@return a client with the credentials, region and endpoint that the SDK finds}
    static S3Client fromEnvironment() {
        S3Client client = builder().build();
        if (client.serviceClientConfiguration().endpointOverride().isEmpty()) {
            return client;
        }
        client.close();
        // Other servers rarely have a host name for each bucket.
        return builder().forcePathStyle(true).build();
    }

    /// {@return a builder with the settings for transfers and retries}
    public static S3ClientBuilder builder() {
        return S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                // Not every server knows the newer checksums. Uploads have an MD5, and files their
                // own.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                // HttpURLConnection loses the error of a request that expects "100 Continue".
                .serviceConfiguration(
                        s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .overrideConfiguration(calls ->
                        calls.addExecutionInterceptor(new WholeResponses())
                                .apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
                                .retryStrategy(
                                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                                .maxAttempts(ATTEMPTS)
                                                .circuitBreakerEnabled(false)
                                                .build()));
    }

    /// Reads each response to its end, so that a broken one is repeated. The SDK would give up on
    /// half a listing, and lose the code of half an error.
    private static final class WholeResponses implements ExecutionInterceptor {
        @Override
        public Optional<InputStream> modifyHttpResponseContent(
                Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
            if (context.responseBody().isEmpty()
                    || context.httpRequest().method() == SdkHttpMethod.HEAD) {
                return context.responseBody();
            }
            try (InputStream body = context.responseBody().get()) {
                byte[] bytes = body.readAllBytes();
                long length =
                        context.httpResponse()
                                .firstMatchingHeader("Content-Length")
                                .map(Long::parseLong)
                                .orElse(0L);
                if (bytes.length < length) {
                    throw new IOException(
                            "the connection has ended after %,d of %,d bytes"
                                    .formatted(bytes.length, length));
                }
                return Optional.of(new ByteArrayInputStream(bytes));
            } catch (IOException e) {
                throw RetryableException.create(e.getMessage(), e);
            }
        }
    }
}
