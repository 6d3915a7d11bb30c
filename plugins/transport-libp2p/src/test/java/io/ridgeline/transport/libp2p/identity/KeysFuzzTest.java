package io.ridgeline.transport.libp2p.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class KeysFuzzTest {
    /// The first key of RFC 8032, section 7.1.
    private static final IdentityKey KEY =
            IdentityKey.decode(
                    HexFormat.of()
                            .parseHex(
                                    "08011240"
                                            + "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60"
                                            + "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"));

    private static final byte[] MESSAGE = {1, 2, 3};

    /// About half of all 32-byte values are not points of the curve.
    @Test
    void aPublicKeyIsRefusedOrVerifiesOnlyItsOwnSignatures() {
        byte[] signature = KEY.sign(MESSAGE);
        byte[] valid = KEY.publicKey().encode();
        Fuzzer.of(valid)
                .refusing(MalformedException.class)
                .dividingRoundsBy(10)
                .run(input ->
                        assertThat(PublicKey.decode(input).verify(MESSAGE, signature))
                                .isEqualTo(Arrays.equals(input, valid)));
    }

    @Test
    void aPrivateKeyIsReadOrRefused() {
        Fuzzer.of(KEY.encode())
                .refusing(MalformedException.class)
                .dividingRoundsBy(10)
                .run(IdentityKey::decode);
    }
}
