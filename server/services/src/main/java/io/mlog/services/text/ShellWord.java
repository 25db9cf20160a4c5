package io.mlog.services.text;

/** Quotes a name for a command that the broker suggests. */
public final class ShellWord {
    private ShellWord() {}

    /** The text as one word of a POSIX shell. */
    public static String of(String text) {
        return text.matches("[A-Za-z0-9._-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
