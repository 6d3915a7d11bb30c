package io.ridgeline.runtime.access.users;

import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What a node tells another about its users.
///
/// Layout: u8 [PeerMessageType#USERS], then the components in their order, each optional one after
/// a flag. Anything after that is skipped.
///
/// @param question asks for an answer; 0 for none
/// @param answerTo the question that this message answers; 0 for none
/// @param digest that of the sender's [ManagedUsers]
/// @param isSaved whether they are on its disk
/// @param fileDigest that of [Content#fileUsers]
/// @param wantsContent asks for an answer with content
record UserMessage(
        long question,
        long answerTo,
        String digest,
        boolean isSaved,
        String fileDigest,
        boolean wantsContent,
        @Nullable Content content) {
    /// @param fileUsers the fingerprint of each user in the sender's file, by name
    record Content(ManagedUsers users, SortedMap<String, String> fileUsers) {}

    ByteBuffer encode() {
        ByteWriter out = PeerMessageType.USERS.begin(256);
        out.u64(question);
        out.u64(answerTo);
        out.string(digest);
        out.u8(isSaved ? 1 : 0);
        out.string(fileDigest);
        out.u8(wantsContent ? 1 : 0);
        out.u8(content == null ? 0 : 1);
        if (content != null) {
            out.sized(content.users().encode());
            ManagedUsers.writeMap(content.fileUsers(), out);
        }
        return out.finish();
    }

    static UserMessage decode(ByteBuffer message) {
        ByteReader in = PeerMessageType.body(message);
        return new UserMessage(
                in.u64(),
                in.u64(),
                in.string(),
                in.flag(),
                in.string(),
                in.flag(),
                in.flag()
                        ? new Content(
                                ManagedUsers.decode(in.raw(in.count(1))), ManagedUsers.readMap(in))
                        : null);
    }
}
