package io.mlog.config;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Reads the options of a JAAS login module, with the quoting and comments that Kafka accepts. */
public final class JaasOptions {
    private static final String USER = "user_";

    private JaasOptions() {}

    /** Every {@code name=value} in the text; all other words are skipped. */
    public static Map<String, String> of(String text) {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
        tokens.resetSyntax();
        tokens.whitespaceChars(0, ' ');
        tokens.wordChars('!', 255);
        "=;{}/".chars().forEach(tokens::ordinaryChar);
        tokens.quoteChar('"');
        tokens.quoteChar('\'');
        tokens.slashSlashComments(true);
        tokens.slashStarComments(true);
        Map<String, String> options = new LinkedHashMap<>();
        try {
            String name = null;
            while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
                if (tokens.ttype == '=' && name != null) {
                    tokens.nextToken();
                    options.put(name, Objects.requireNonNullElse(tokens.sval, ""));
                    name = null;
                } else {
                    name = tokens.sval;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("reading a string cannot fail", e);
        }
        return options;
    }

    /** The passwords by user name, from the options {@code user_NAME} of Kafka's PLAIN module. */
    public static Map<String, Secret> users(String text) {
        Map<String, Secret> users = new LinkedHashMap<>();
        of(text).forEach((option, password) -> {
            if (option.startsWith(USER)) {
                users.put(option.substring(USER.length()), new Secret(password));
            }
        });
        return users;
    }

    /** The text from which {@link #users} reads these users. */
    public static String format(Map<String, Secret> users) {
        return users.entrySet().stream()
                .map(user -> quoted(USER + user.getKey()) + "=" + quoted(user.getValue().text()))
                .collect(Collectors.joining(" ", "", ";"));
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
