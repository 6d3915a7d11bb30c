package io.ridgeline.client.internal;

/// Finds optional libraries. Keep the answer in a constant: a native build then leaves out the code
/// for a library that is missing.
public final class Libraries {
    private Libraries() {}

    /// {@return whether the client can use a class}
    public static boolean has(String className) {
        try {
            Class.forName(className, false, Libraries.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
