package io.ridgeline.it.modelbased.front;

import io.ridgeline.client.RidgelineException;

/// An error of any front, with Ridgeline's error code.
public final class Refused extends RuntimeException {
    private final String code;

    Refused(String code, String details) {
        super(code + ": " + details);
        this.code = code;
    }

    /// {@return whether a call is refused with a code} Other errors are thrown.
    public static boolean with(String code, Runnable call) {
        try {
            call.run();
            return false;
        } catch (RuntimeException e) {
            if ((e instanceof Refused refused && refused.code.equals(code))
                    || (e instanceof RidgelineException error
                            && error.code().name().equals(code))) {
                return true;
            }
            throw e;
        }
    }
}
