package io.ridgeline.it.modelbased.front;

/// A front cannot express a request, and has sent nothing.
public final class NotOffered extends RuntimeException {
    static void unless(boolean isOffered) {
        if (!isOffered) {
            throw new NotOffered();
        }
    }
}
