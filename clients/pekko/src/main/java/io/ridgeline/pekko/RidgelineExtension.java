package io.ridgeline.pekko;

import com.typesafe.config.Config;
import io.ridgeline.adapter.ClientSettings;
import io.ridgeline.client.RidgelineClient;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.jspecify.annotations.Nullable;

/// The client that the plugins of an actor system share. It is closed when the system terminates.
public final class RidgelineExtension implements org.apache.pekko.actor.Extension {
    private static final AbstractExtensionId<RidgelineExtension> ID =
            new AbstractExtensionId<>() {
                @Override
                public RidgelineExtension createExtension(ExtendedActorSystem system) {
                    return new RidgelineExtension(system);
                }
            };

    private final RidgelineClient client;
    private final Executor blocking;

    private RidgelineExtension(ActorSystem system) {
        Config config = system.settings().config().getConfig("ridgeline.client");
        ClientSettings.Tls tls =
                new ClientSettings.Tls(
                        config.getBoolean("tls.enabled"),
                        file(config, "tls.ca"),
                        file(config, "tls.certificate"),
                        file(config, "tls.key"));
        blocking = system.dispatchers().lookup("ridgeline.dispatcher");
        client =
                new ClientSettings(
                                config.getString("servers"),
                                config.getDuration("timeout"),
                                config.getDuration("read-timeout"),
                                config.hasPath("token") ? config.getString("token") : null,
                                tls)
                        .toBuilder().build();
        system.registerOnTermination((Runnable) client::close);
    }

    private static @Nullable Path file(Config config, String key) {
        return config.hasPath(key) ? Path.of(config.getString(key)) : null;
    }

    /// {@return the extension of a classic or typed actor system}
    public static RidgelineExtension get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /// {@return the client, which the application may use but must not close}
    public RidgelineClient client() {
        return client;
    }

    Executor blocking() {
        return blocking;
    }
}
