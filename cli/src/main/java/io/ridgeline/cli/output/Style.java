package io.ridgeline.cli.output;

/// Text styles for terminals, or plain text.
public enum Style {
    PLAIN,
    COLOURED;

    static Style of(boolean coloured) {
        return coloured ? COLOURED : PLAIN;
    }

    private String paint(String code, String text) {
        String safe = TerminalText.escape(text);
        return this == PLAIN ? safe : "\u001b[" + code + "m" + safe + "\u001b[0m";
    }

    public String bold(String text) {
        return paint("1", text);
    }

    public String dim(String text) {
        return paint("2", text);
    }

    public String name(String text) {
        return paint("36", text);
    }

    public String good(String text) {
        return paint("32", text);
    }

    public String warning(String text) {
        return paint("33", text);
    }

    public String bad(String text) {
        return paint("31", text);
    }
}
