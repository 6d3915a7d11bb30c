package io.ridgeline.it.soak;

import static io.ridgeline.it.soak.Activities.persistently;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/// The work of an operator: splits and merges, new tokens and new certificates.
final class Chores implements AutoCloseable {
    private static final String USER = "auditor";

    private final Endpoints endpoints;
    private final RidgelineClient client;
    private final int partitions;

    Chores(Endpoints endpoints, Activities activities) throws Exception {
        this.endpoints = endpoints;
        client = endpoints.connect();
        partitions = client.lineage().live().size();
        Admin.of(client)
                .users()
                .add(
                        UserInfo.newBuilder().setName(USER).addRoles("reader").build(),
                        Users.newToken());
        activities.repeat("split or merge", Duration.ofMinutes(6), this::splitOrMerge);
        activities.repeat("new token", Duration.ofSeconds(30), _ -> rotateToken());
        activities.repeat("new certificates", Duration.ofMinutes(2), _ -> renewCertificates());
    }

    private void renewCertificates() throws Exception {
        int port = endpoints.randomHttpPort();
        Certificate before = persistently(() -> certificateAt(port));
        SoakCluster.assertSuccess(
                endpoints.command("cluster", "renew", Endpoints.SETUP).run(Activities.PATIENCE));
        Activities.await(
                "the new certificate at port " + port, () -> !certificateAt(port).equals(before));
    }

    /// Uses a new client, since an open connection keeps its certificate.
    private Certificate certificateAt(int port) throws IOException, InterruptedException {
        try (HttpClient http = endpoints.newHttpClient()) {
            return http.send(
                            endpoints.http(port, "/q/health/live").build(),
                            BodyHandlers.discarding())
                    .sslSession()
                    .orElseThrow()
                    .getPeerCertificates()[0];
        }
    }

    /// Takes the partitions with the fewest ancestors, since their generations are limited.
    private void splitOrMerge(Random random) throws Exception {
        Lineage lineage = persistently(client::lineage);
        List<Integer> live = new ArrayList<>(lineage.live());
        Collections.shuffle(live, random);
        live.sort(Comparator.comparingInt(each -> lineage.ancestorsOf(List.of(each)).size()));
        int parent = live.getFirst();
        LayoutChange change =
                live.size() > partitions
                        ? LayoutChange.merge(parent, live.get(1))
                        : LayoutChange.split(parent);
        persistently(() -> Admin.of(client).changeLayout(change));
        Activities.await(
                "the end of partition " + parent,
                () ->
                        !client.lineage().live().contains(parent)
                                && Admin.of(client).layout().settled());
    }

    /// Also opens and drops a connection with a subscription.
    private void rotateToken() throws Exception {
        String token = Users.newToken();
        persistently(() -> Admin.of(client).users().rotate(USER, token, Duration.ZERO));
        Activities.await(
                "a login with the new token",
                () -> {
                    try (RidgelineClient auditor = endpoints.connect(token)) {
                        auditor.subscribe(Source.all()).fromEnd().start(_ -> {});
                        return auditor.read(Source.all()).limit(1).first().isPresent();
                    } catch (AccessDeniedException _) {
                        // A node that was cut off learns the token when it connects.
                        return false;
                    }
                });
    }

    @Override
    public void close() {
        client.close();
    }
}
