package io.ridgeline.cli.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReceiverUrlTest {
    @ParameterizedTest
    @CsvSource({
        "'', must begin with https://",
        "localhost:8080/hush, must begin with https://",
        "ftp://localhost/hush, must begin with https://",
        "https:///hush, has no host",
        "https://localhost/a b?hush, character 20",
        "https://localhost/?hush=100%, percent-encode",
        "https://ann:hush@x@localhost/, percent-encode",
        "https://my_host/hush, without _",
        "https://localhost:65536/hush, 1 to 65535",
        "https://localhost/?a=b#hush, %23"
    })
    void anErrorNamesTheCauseButNotTheUrl(String url, String cause) {
        assertThatThrownBy(() -> ReceiverUrl.parse(url))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @CsvSource({
        "http://example.org, example.org, 80, example.org, /",
        "HTTPS://a:b@example.org:443?v=1, example.org, 443, example.org, /?v=1",
        "https://[::1]:8/ü/a%2Fb?ä, ::1, 8, [::1]:8, /%C3%BC/a%2Fb?%C3%A4"
    })
    void aRequestHasTheHostAndAnAsciiTarget(
            String text, String host, int port, String header, String target) {
        ReceiverUrl url = ReceiverUrl.parse(text);

        assertThat(url.host()).isEqualTo(host);
        assertThat(url.port()).isEqualTo(port);
        assertThat(url.hostHeader()).isEqualTo(header);
        assertThat(url.target()).isEqualTo(target);
    }

    @Test
    void onlyTheOriginIsPrinted() {
        ReceiverUrl url =
                ReceiverUrl.parse(" https://ann:p%40ss@[::1]:8/hook/abc?v=1&key=a%2Fb+c\r\n");

        assertThat(url).hasToString("https://[::1]:8");
        assertThat(url.login()).contains("YW5uOnBAc3M=");
        assertThat(
                        url.redact(
                                "/hook/abc?v=1&amp;key=a%2Fb+c a/b c a/b+c p@ss YW5uOnBAc3M= whsec_a+b="))
                .isEqualTo("***?v=1&amp;key=*** *** *** *** *** ***");
    }
}
