package io.ridgeline.client.internal;

import io.ridgeline.client.Position;
import io.ridgeline.client.Source;
import org.jspecify.annotations.Nullable;

/// Lets a reader continue from a position of the cluster from which this one was restored.
///
/// A position names one cluster, so it must become one of this cluster before the reader moves on.
/// From then on, servers cannot tell whether it lay after the restored events. The node checks all
/// partitions of the call before it sends the first message.
final class RestoredPositionFeed implements Feed {
    private final SessionPosition session;
    private final Cursor cursor;
    private final Feed messages;
    private boolean isChecked;

    RestoredPositionFeed(SessionPosition session, Cursor cursor, Feed messages) {
        this.session = session;
        this.cursor = cursor;
        this.messages = messages;
    }

    @Override
    public byte @Nullable [] next() {
        byte[] message = messages.next();
        // An empty message only shows that a long search is still running.
        if (message == null || message.length == 0 || isChecked) {
            return message;
        }
        // The client knows its cluster only after the first answer.
        Position start = cursor.position();
        if (session.isOfOtherCluster(start)) {
            boolean readsAll = cursor.source instanceof Source.Everything;
            // With one partition, the message has the new position. Others were not checked.
            cursor.replacePosition(readsAll ? session.inThisCluster(start) : Position.START);
        }
        isChecked = true;
        return message;
    }

    @Override
    public void changeNode() {
        messages.changeNode();
    }

    @Override
    public void close() {
        messages.close();
    }
}
