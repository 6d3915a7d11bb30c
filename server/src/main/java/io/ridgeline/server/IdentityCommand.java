package io.ridgeline.server;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.provider.SelectedProvider;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.transport.TransportIdentity;
import io.ridgeline.spi.transport.TransportProvider;
import java.util.List;

/// The commands `identity show` and `identity create`. The identity is what other nodes need to
/// know before they connect to this one for the first time.
final class IdentityCommand {
    private IdentityCommand() {}

    /// Prints the identity.
    ///
    /// @throws ConfigurationException if the node has none
    static int show(NodeConfiguration configuration, boolean json) {
        TransportIdentity identity =
                provider(configuration)
                        .call(TransportProvider::identity)
                        .orElseThrow(() ->
                                new ConfigurationException(
                                        "node "
                                                + configuration.node()
                                                + " has no identity yet; create one with:"
                                                + " ridgeline identity create"));
        return print(configuration, identity, json);
    }

    /// Creates an identity and prints it.
    ///
    /// @throws ConfigurationException if the node has one already
    static int create(NodeConfiguration configuration, boolean json) {
        return print(
                configuration,
                provider(configuration).call(TransportProvider::createIdentity),
                json);
    }

    private static SelectedProvider<TransportProvider> provider(NodeConfiguration configuration) {
        return configuration.provider(ProviderKind.TRANSPORT, TransportProvider.class);
    }

    private static int print(
            NodeConfiguration configuration, TransportIdentity identity, boolean json) {
        List<String> addresses = identity.addresses();
        if (json) {
            System.out.println(
                    new JsonFields()
                            .put("node", configuration.node().toString())
                            .put("peerId", identity.identity())
                            .put("multiaddr", addresses.getFirst())
                            .put("multiaddrs", addresses));
            return 0;
        }
        System.out.println("node       " + configuration.node());
        System.out.println("PeerId     " + identity.identity());
        addresses.forEach(address -> System.out.println("multiaddr  " + address));
        System.out.println();
        System.out.println("Add this to the list of members of every node:");
        // The address contains the identity.
        System.out.println("  " + configuration.node() + "=" + addresses.getFirst());
        return 0;
    }
}
