package io.ridgeline.server.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.server.setup.ClusterFolder.AuthorityFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The files of a new cluster. OpenSSL makes the operator's authorities, and judges the
/// certificates.
class ClusterFolderTest {
    private static final AuthorityFiles NEW = new AuthorityFiles(null, null);
    private static final String NODES =
            "n1=DB1.example.org/a, n2=192.0.2.7:8090/b,n3=[2001:db8::7]";

    @TempDir Path folder;

    private ClusterFolder init(AuthorityFiles authority) throws Exception {
        ClusterFolder cluster = new ClusterFolder(folder.resolve("cluster"));
        cluster.init(
                Host.parseAll(NODES),
                new TreeMap<>(Map.of("ridgeline.partitions", "8")),
                authority);
        return cluster;
    }

    private AuthorityFiles own() {
        return new AuthorityFiles(folder.resolve("own.pem"), folder.resolve("own.key"));
    }

    private void shell(String commands) throws IOException, InterruptedException {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "command -v openssl").start().waitFor() == 0,
                "openssl is not installed");
        Process process =
                new ProcessBuilder("sh", "-ec", commands)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private void verify(String root, String node, String name) throws Exception {
        shell(
                "openssl verify -x509_strict -purpose sslserver -CAfile %s -untrusted %s %s %2$s"
                        .formatted(root, "cluster/" + node + "/conf/tls.pem", name));
    }

    private static String selfSigned(String key, String file) {
        return "openssl req -x509 -key %s -out %s -subj /CN=%2$s -days 99 -addext keyUsage=critical,keyCertSign\n"
                .formatted(key, file);
    }

    @Test
    void eachHostGetsItsOwnAddressesIdentityAndCertificate() throws Exception {
        init(NEW);

        verify("cluster/ca.pem", "n1", "-verify_hostname db1.example.org");
        verify("cluster/ca.pem", "n2", "-verify_ip 192.0.2.7");
        verify("cluster/ca.pem", "n3", "-verify_ip 2001:db8::7");
        assertThat(Files.readAllLines(folder.resolve("cluster/n2/conf/ridgeline.properties")))
                .contains(
                        "ridgeline.node=n2",
                        "ridgeline.host=0.0.0.0",
                        "ridgeline.advertise=192.0.2.7:8090",
                        "ridgeline.partitions=8",
                        "ridgeline.topology.gossip.advertise=/ip4/192.0.2.7/tcp/8092",
                        "ridgeline.topology.gossip.labels=zone=b",
                        "ridgeline.topology.gossip.seeds=db1.example.org:4002,192.0.2.7:8093,[2001:db8::7]:4002");
        assertThat(
                        Files.mismatch(
                                folder.resolve("cluster/n1/conf/identity.key"),
                                folder.resolve("cluster/n2/conf/identity.key")))
                .isNotNegative();
        try (Stream<Path> files = Files.walk(folder.resolve("cluster"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .as("%s", file)
                        .isEqualTo("rw-------");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "genrsa -out own.key",
                "genrsa -traditional -out own.key",
                "ecparam -name secp384r1 -genkey -out own.key"
            })
    void theOperatorsAuthorityWorksAndItsKeyIsNotCopied(String key) throws Exception {
        shell(
                "openssl "
                        + key
                        + "\n"
                        + selfSigned("own.key", "own.pem")
                        + "sed -i 's/$/\\r/' own.pem own.key");

        ClusterFolder cluster = init(own());
        verify("own.pem", "n1", "");
        assertThat(folder.resolve("cluster/ca.key")).doesNotExist();

        Host fourth = Host.parseAll("n4=db4.example.org").getFirst();
        assertThatThrownBy(() -> cluster.add(fourth, NEW)).hasMessageContaining("--ca-key");
        cluster.add(fourth, own());
        assertThat(cluster.renew(own())).hasSize(4);
        verify("own.pem", "n4", "-verify_hostname db4.example.org");
    }

    @Test
    void nodesSendTheIntermediateAuthority() throws Exception {
        shell(
                "for key in root own; do openssl ecparam -name prime256v1 -genkey -out $key.key; done\n"
                        + selfSigned("root.key", "root.pem")
                        + selfSigned("own.key", "own.pem").strip()
                        + " -CA root.pem -CAkey root.key\ncat root.pem >> own.pem");

        init(own());

        verify("root.pem", "n1", "");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "openssl ecparam -name prime256v1 -genkey -out own.key|does not belong to the certificate",
                "openssl genrsa -out own.key|not of the certificate's type",
                "openssl pkey -in own.key -out next -aes256 -passout pass:secret; mv next own.key|is encrypted",
                "cp own.pem own.key|no private key",
                "cp own.key own.pem|no certificate",
                "rm own.key|own.key: no such file",
                "rm own.key; mkdir own.key|a folder, but a file is needed",
                "openssl req -x509 -key own.key -out own.pem -subj /CN=x -addext basicConstraints=CA:FALSE|may not issue"
            })
    void aWrongAuthorityIsNamedAndLeavesNothing(String mistake, String message) throws Exception {
        shell(
                "openssl ecparam -name prime256v1 -genkey -out own.key\n"
                        + selfSigned("own.key", "own.pem")
                        + mistake);

        assertThatThrownBy(() -> init(own())).hasMessageContaining(message);
        assertThat(folder.resolve("cluster")).doesNotExist();
    }

    @Test
    void anExistingClusterIsNotOverwritten() throws Exception {
        ClusterFolder cluster = init(NEW);
        String token = Files.readString(folder.resolve("cluster/admin.token"));

        assertThatThrownBy(() -> init(NEW)).hasMessageContaining("is not an empty folder");
        assertThatThrownBy(() -> cluster.add(Host.parseAll("N1=other").getFirst(), NEW))
                .hasMessageContaining("a node n1 already");
        assertThat(folder.resolve("cluster/admin.token")).hasContent(token);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "db1|expected NAME=HOST",
                "n1=a,|expected NAME=HOST",
                "../x=a|expected NAME=HOST",
                "n1=a,n2=a|would share ports",
                "n1=a:10,n2=a:13|would share ports",
                "n1=a:65534|four ports",
                "n1=0.0.0.0|at which others reach"
            })
    void wrongNodesAreNamed(String nodes, String message) {
        assertThatThrownBy(() -> Host.parseAll(nodes)).hasMessageContaining(message);
    }

    @Test
    void anUnknownKeyLeavesNothing() {
        assertThatThrownBy(() ->
                        new ClusterFolder(folder)
                                .init(
                                        Host.parseAll(NODES),
                                        new TreeMap<>(Map.of("ridgeline.partition", "8")),
                                        NEW))
                .hasMessageContaining("ridgeline.partitions");
        assertThat(folder).isEmptyDirectory();
    }
}
