package io.ridgeline.engine.health;

/// The health of a host, as its own node judges it. Callers should prefer a well one.
public enum HostState {
    /// It is no worse than its peers.
    WELL(0),
    /// Its syncs take much longer than those of most peers.
    SLOW_DISK(1),
    /// Its messages are late, because its network loses packets or its process is paused.
    UNRESPONSIVE(2),
    /// It cannot reach nodes that may be running.
    CUT_OFF(3),
    /// It is well, but a replica on it is far behind, so its readers would wait.
    BEHIND(4),
    /// Its disk has no space for new events.
    FULL_DISK(5),
    /// Its node is about to stop, and gives its work away first.
    STOPPING(6);

    private final int code;

    HostState(int code) {
        this.code = code;
    }

    /// {@return whether the host needs repair}
    public boolean isSick() {
        return this != WELL && this != BEHIND && this != STOPPING;
    }

    /// {@return whether the node should leave coordinating to others}
    public boolean handsOver() {
        return isSick() || this == STOPPING;
    }

    int code() {
        return code;
    }

    /// A later release may know further ways to be sick.
    static HostState of(int code) {
        for (HostState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        return UNRESPONSIVE;
    }
}
