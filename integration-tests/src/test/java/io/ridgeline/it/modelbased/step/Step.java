package io.ridgeline.it.modelbased.step;

/// An operation, and the seed from which it chooses its arguments when it runs. So any list of
/// steps is valid.
public record Step(Operation operation, long seed) {
    /// {@return the step that [#toString] describes}
    public static Step parse(String text) {
        int colon = text.indexOf(':');
        return new Step(
                Operation.valueOf(text.substring(0, colon)),
                Long.parseLong(text.substring(colon + 1)));
    }

    @Override
    public String toString() {
        return operation + ":" + seed;
    }
}
