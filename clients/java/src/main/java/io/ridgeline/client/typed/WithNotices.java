package io.ridgeline.client.typed;

import io.ridgeline.client.RecordedEvent;

/// Combines a handler of records with a handler of erasure notices.
record WithNotices<E, X extends Exception>(TypedHandler<E, X> records, Notices<X> notices)
        implements TypedHandler<E, X> {
    interface Notices<X extends Exception> {
        void onNotice(RecordedEvent notice) throws X;
    }

    @Override
    public void onEvent(E event, RecordedEvent recorded) throws X {
        records.onEvent(event, recorded);
    }

    @Override
    public void onErasureNotice(RecordedEvent notice) throws X {
        notices.onNotice(notice);
    }
}
