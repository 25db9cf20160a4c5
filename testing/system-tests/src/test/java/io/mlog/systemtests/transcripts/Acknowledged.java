package io.mlog.systemtests.transcripts;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An acknowledgement batch of a script: {@code [PARTITION/]FIRST[-LAST]:TYPE[,TYPE...]}. */
record Acknowledged(int partition, long first, long last, List<Byte> types) {
    private static final Pattern FORM = Pattern.compile("(?:(\\d+)/)?(-?\\d+)(?:-(\\d+))?:(.*)");

    /** In the order of their codes. */
    private static final List<String> TYPES =
            List.of("gap", "accept", "release", "reject", "renew");

    static List<Acknowledged> in(Arguments arguments) {
        return arguments.words().stream().map(Acknowledged::parse).toList();
    }

    private static Acknowledged parse(String word) {
        Matcher form = FORM.matcher(word);
        if (!form.matches()) {
            throw new IllegalArgumentException("not an acknowledgement: " + word);
        }
        long first = Long.parseLong(form.group(2));
        return new Acknowledged(
                form.group(1) == null ? 0 : Integer.parseInt(form.group(1)),
                first,
                form.group(3) == null ? first : Long.parseLong(form.group(3)),
                Arguments.split(form.group(4)).stream().map(Acknowledged::code).toList());
    }

    private static byte code(String type) {
        return TYPES.contains(type) ? (byte) TYPES.indexOf(type) : Byte.parseByte(type);
    }
}
