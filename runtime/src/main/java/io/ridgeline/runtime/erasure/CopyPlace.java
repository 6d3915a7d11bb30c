package io.ridgeline.runtime.erasure;

import java.util.List;

/// Every place in the logs that holds a copy of an event's data, metadata or tags, or something
/// that is derived from them. Every kind of selection clears all of them, in this order, and a
/// feature that stores such a copy needs a constant here.
///
/// The storages clear their own files and indexes (decision 54), and a scrub clears the backups.
enum CopyPlace {
    /// A timer that could fire behind the search, and store its tags and metadata again (J6).
    PENDING_TIMER {
        @Override
        void clearBeforeEvents(EraseCall call) {
            call.cancelTimers();
        }
    },

    /// The prepared part of a transaction over several keys, which no search finds later (Z4).
    PREPARED_PART {
        @Override
        void clearBeforeEvents(EraseCall call) {
            call.erasePreparedParts();
        }
    },

    /// The event that a selected timer has appended.
    TIMER_EVENT {
        @Override
        void clearBeforeEvents(EraseCall call) {
            call.eraseUnderOtherIds((derived, _, timers) -> derived.eventsOf(timers));
        }
    },

    /// The record that has set a selected timer, or the timer of a selected event.
    TIMER_RECORD {
        @Override
        void clearBeforeEvents(EraseCall call) {
            call.eraseTimers();
            call.eraseUnderOtherIds((derived, events, _) -> derived.timersOf(events));
        }
    },

    /// The error with which a consumer group has parked a stream. A handler can report one after
    /// the erasure.
    PARKED_ERROR {
        @Override
        void clearWithPage(EraseCall call, Matches.Page page) {
            call.eraseErrorsOf(page);
        }

        @Override
        boolean sweep(Sweeper sweeper, List<LogView> logs) {
            return sweeper.eraseErrors(logs);
        }
    },

    /// A snapshot of Axon 4 or Pekko.
    ADAPTER_SNAPSHOT {
        @Override
        void clearWithPage(EraseCall call, Matches.Page page) {
            call.eraseSnapshotsOf(page);
        }
    },

    /// A snapshot of the Java client.
    CLIENT_SNAPSHOT {
        @Override
        boolean sweep(Sweeper sweeper, List<LogView> logs) {
            return sweeper.eraseSnapshots(logs);
        }
    };

    /// Clears the copies that are found without the selected events, or only while those are whole.
    void clearBeforeEvents(EraseCall call) {}

    /// Clears the copies of some events, before these are erased: a repeated call cannot find an
    /// erased event by its tag.
    void clearWithPage(EraseCall call, Matches.Page page) {}

    /// Clears the copies of all erased events, after each erasure and before each receipt.
    ///
    /// @return whether it has found any
    boolean sweep(Sweeper sweeper, List<LogView> logs) {
        return false;
    }
}
