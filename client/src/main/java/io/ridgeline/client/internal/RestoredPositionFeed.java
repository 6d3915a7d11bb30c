package io.ridgeline.client.internal;

import io.ridgeline.client.Position;
import io.ridgeline.client.Source;
import org.jspecify.annotations.Nullable;

/// Lets a reader continue from a position of the cluster from which this one was restored.
///
/// A position names one cluster, so it must become one of this cluster before the reader moves on.
/// From then on, servers cannot tell whether it lay after the restored events. Each node checks
/// only the partitions that it sends, so the first message waits until all have been checked.
final class RestoredPositionFeed implements Feed {
    private final FeedFactory feeds;
    private final Cursor cursor;
    private final Feed messages;
    private final boolean endless;
    private boolean isChecked;
    private volatile @Nullable Feed check;
    private volatile boolean closed;

    RestoredPositionFeed(FeedFactory feeds, Cursor cursor, Feed messages, boolean endless) {
        this.feeds = feeds;
        this.cursor = cursor;
        this.messages = messages;
        this.endless = endless;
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
        if (feeds.isOfOtherCluster(start)) {
            boolean readsAll = cursor.source instanceof Source.Everything;
            if (readsAll && !awaitCheck(start)) {
                return null;
            }
            // With one partition, the message has the new position. Others were not checked.
            cursor.replacePosition(readsAll ? feeds.inThisCluster(start) : Position.START);
        }
        isChecked = true;
        return message;
    }

    /// {@return false if the feed was closed meanwhile}
    private boolean awaitCheck(Position position) {
        while (!closed) {
            try (Feed empty = feeds.openCheck(position)) {
                check = empty;
                if (!closed) {
                    empty.drain();
                }
                break;
            } catch (FailureException e) {
                if (!endless
                        || feeds.options().failFast()
                        || !e.failure().isTransient()
                        || e.failure().isOfWholeCall()) {
                    close();
                    throw e;
                }
            }
        }
        return !closed;
    }

    @Override
    public void changeNode() {
        messages.changeNode();
    }

    @Override
    public boolean caughtUp() {
        return messages.caughtUp();
    }

    @Override
    public void close() {
        closed = true;
        messages.close();
        Feed running = check;
        if (running != null) {
            running.close();
        }
    }
}
