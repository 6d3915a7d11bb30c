package io.ridgeline.storage.file.copy;

import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.storage.file.manifest.DroppedLogs;
import io.ridgeline.storage.file.manifest.Manifest;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// An image comes from another node.
class BucketImageFuzzTest {
    @Test
    void anImageIsReadOrRefused() {
        Manifest manifest =
                new Manifest(
                        1,
                        List.of(new Manifest.Segment(1, 2)),
                        List.of(1),
                        2,
                        1,
                        4,
                        List.of(),
                        List.of(),
                        new DroppedLogs(BitSet.valueOf(new long[] {6}), 1, 2));
        List<BucketImage.File> files =
                BucketImage.names(manifest).stream()
                        .map(name -> new BucketImage.File(name, 1, 100, 5))
                        .toList();
        ByteBuffer image =
                new BucketImage(7, 9, manifest, Map.of(1, new LogPosition(5, 2)), files).encode();
        byte[] sample = new byte[image.remaining()];
        image.get(sample);

        Fuzzer.of(sample)
                .refusing(StorageException.class)
                .refusing(MalformedDataException.class)
                .run(input -> BucketImage.decode(ByteBuffer.wrap(input), 7));
    }
}
