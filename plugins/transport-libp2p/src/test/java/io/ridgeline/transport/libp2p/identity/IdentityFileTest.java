package io.ridgeline.transport.libp2p.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.transport.TransportIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdentityFileTest {
    @TempDir Path folder;

    private IdentityFile file() {
        return new IdentityFile(folder.resolve("deep").resolve("identity.key"));
    }

    @Test
    void theFileContainsTheKeyAndIsReadableByItsOwnerOnly() throws Exception {
        IdentityKey created = file().create();

        assertThat(file().load().peerId()).isEqualTo(created.peerId());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file().path())))
                .isEqualTo("rw-------");
        try (Stream<Path> left = Files.list(folder.resolve("deep"))) {
            assertThat(left).containsExactly(file().path());
        }
    }

    @Test
    void anExistingFileIsNeverReplaced() throws Exception {
        IdentityKey created = file().create();

        assertThatThrownBy(() -> file().create()).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(file().loadOrCreate().peerId()).isEqualTo(created.peerId());
    }

    @Test
    void loadOrCreateCreatesAMissingFile() throws Exception {
        assertThatThrownBy(() -> file().load()).isInstanceOf(NoSuchFileException.class);

        IdentityKey created = file().loadOrCreate();

        assertThat(file().load().peerId()).isEqualTo(created.peerId());
    }

    @Test
    void aFileThatOtherUsersCanReadIsRefused() throws Exception {
        file().create();
        Files.setPosixFilePermissions(file().path(), PosixFilePermissions.fromString("rw-r-----"));

        assertThatThrownBy(() -> file().loadOrCreate())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("rw-r-----");
    }

    @Test
    void theRightsThatKubernetesGivesToTheGroupAreRevoked() throws Exception {
        IdentityKey created = file().create();
        Files.setPosixFilePermissions(file().path(), PosixFilePermissions.fromString("rw-rw----"));

        assertThat(file().loadOrCreate().peerId()).isEqualTo(created.peerId());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file().path())))
                .isEqualTo("rw-------");
    }

    @Test
    void linksFoldersAndInvalidKeysAreRefused() throws Exception {
        Path real = folder.resolve("real");
        new IdentityFile(real).create();
        Path link = folder.resolve("link");
        Files.createSymbolicLink(link, real);
        Path garbage =
                Files.createFile(
                        folder.resolve("garbage"),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));

        for (byte[] content : new byte[][] {{}, {8, 1}, new byte[2000]}) {
            Files.write(garbage, content);
            assertThatThrownBy(() -> new IdentityFile(garbage).load())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("not an identity");
        }
        assertThatThrownBy(() -> new IdentityFile(link).load()).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> new IdentityFile(folder).load()).isInstanceOf(IOException.class);
    }

    @Test
    void theAdvertisedIdentityContainsDialableAddresses() throws Exception {
        IdentityKey key = file().create();

        TransportIdentity created =
                AdvertisedIdentity.of(
                        key, new InetSocketAddress(InetAddress.getLoopbackAddress(), 4001));

        assertThat(created.addresses().toString())
                .isEqualTo("[/ip4/127.0.0.1/tcp/4001/p2p/" + created.identity() + "]");
        assertThat(created.identity()).isEqualTo(file().load().peerId().toString());
        assertThat(AdvertisedIdentity.of(key, new InetSocketAddress(7)).addresses())
                .isNotEmpty()
                .allMatch(address -> !address.contains("0.0.0.0"));
    }
}
