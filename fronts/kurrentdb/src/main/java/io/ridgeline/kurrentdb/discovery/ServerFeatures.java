package io.ridgeline.kurrentdb.discovery;

import io.kurrent.dbclient.proto.serverfeatures.Serverfeatures.SupportedMethod;
import io.kurrent.dbclient.proto.serverfeatures.Serverfeatures.SupportedMethods;
import io.kurrent.dbclient.proto.shared.Shared;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.KurrentMethod;
import java.util.Locale;

/// Lists the methods that clients may use.
public final class ServerFeatures {
    /// The release of KurrentDB whose protocol the node speaks. Clients compare it with those that
    /// they know, so it cannot be Ridgeline's own.
    private static final String VERSION = "25.1.0";

    private ServerFeatures() {}

    /// Serves `GetSupportedMethods`.
    public static void serve(FrontCall call) {
        call.request(Shared.Empty.parser());
        SupportedMethods.Builder methods =
                SupportedMethods.newBuilder().setEventStoreServerVersion(VERSION);
        for (KurrentMethod each : KurrentMethod.values()) {
            methods.addMethods(
                    SupportedMethod.newBuilder()
                            .setServiceName(each.service().toLowerCase(Locale.ROOT))
                            .setMethodName(each.method().toLowerCase(Locale.ROOT))
                            .addAllFeatures(each.features()));
        }
        call.send(methods.build());
    }
}
