package io.ridgeline.runtime.call;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.ridgeline.runtime.memory.MemoryShare;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ClientConnectionTest {
    private final ClientBudget budget = new ClientBudget(new MemoryShare(1 << 20));
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private boolean isIdleInAnHour() {
        return requireNonNull(ClientConnection.of(channel))
                .isIdleSince(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
    }

    @Test
    void aSilentConnectionWithoutTlsIsIdle() {
        assertThat(ClientConnection.admit(budget, channel, false, false)).isTrue();

        assertThat(isIdleInAnHour()).isTrue();
    }

    @Test
    void aConnectionWithTlsIsIdleOnlyAfterItsHandshake() throws NoSuchAlgorithmException {
        assertThat(ClientConnection.admit(budget, channel, false, true)).isTrue();
        assertThat(isIdleInAnHour()).as("before the server has set it up").isFalse();

        Promise<Channel> handshake = channel.eventLoop().newPromise();
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        channel.pipeline()
                .addLast(
                        new SslHandler(engine) {
                            @Override
                            public Future<Channel> handshakeFuture() {
                                return handshake;
                            }
                        });
        assertThat(isIdleInAnHour()).as("during the handshake").isFalse();

        assertThat(handshake.trySuccess(channel)).isTrue();
        assertThat(isIdleInAnHour()).isTrue();
    }
}
