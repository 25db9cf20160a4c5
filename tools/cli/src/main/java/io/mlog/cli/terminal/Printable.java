package io.mlog.cli.terminal;

import java.util.HexFormat;

/**
 * Text that clients have chosen, such as the id of a transaction or a group, as a terminal may be
 * given it.
 */
public final class Printable {
    private Printable() {}

    /** A message on one line: line breaks become semicolons, other control characters escapes. */
    public static String line(String message) {
        return of(message.strip().replaceAll("\\s*\\R\\s*", "; "));
    }

    /** With control characters written as escapes, so that it stays one line and steers nothing. */
    public static String of(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (Character.isISOControl(next)) {
                out.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else {
                out.append(next);
            }
        }
        return out.toString();
    }
}
