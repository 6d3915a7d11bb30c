package io.ridgeline.runtime.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ridgeline.runtime.refusal.RefusedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataSettingsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {}                                      | 0
                    {"$tb": 7, "owner": "ann"}              | 7
                    {"$tb": null, "$acl": null}             | 0
                    {"own": {"$tb": 7, "$maxAge": 1}}       | 0
                    {"$cacheControl": 10, "list": [{}, []]} | 0
                    """)
    void onlyKeysAtTheTopThatHaveAValueCount(String json, long truncateBefore) {
        assertThat(MetadataSettings.parse(ByteString.copyFromUtf8(json)).truncateBefore())
                .isEqualTo(truncateBefore);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                            | must be a JSON object
                    []                            | must be a JSON object
                    {"a":                         | must be a JSON object
                    {} {"$acl": {}}               | more follows it
                    {"$tb": -1}                   | expected a revision
                    {"$tb": 1.5}                  | expected a revision
                    {"$tb": "1"}                  | expected a revision
                    {"$tb": 99999999999999999999} | expected a revision
                    {"$acl": {}}                  | ridgeline user
                    {"$maxAge": 0}                | whole number from 1
                    {"$maxCount": "1"}            | whole number from 1
                    """)
    void settingsThatWouldHaveNoEffectAreRefused(String json, String message) {
        assertThatThrownBy(() ->
                        MetadataSettings.parse(ByteString.copyFromUtf8(json)).truncateBefore())
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(message);
    }
}
