package io.mlog.config;

import io.mlog.model.HostPort;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One element of {@code listeners} or {@code advertised-listeners}: {@code NAME://HOST:PORT}.
 *
 * @param name in upper case
 * @param host empty if it was omitted
 */
public record ListenerEntry(String name, String host, int port) {
    static final String NAME = "[A-Za-z0-9_-]{1,64}";
    private static final Pattern FORM = Pattern.compile("(" + NAME + ")://(.*):(\\d{1,5})/?");

    /** Reads an element; throws an {@link IllegalArgumentException} for any other text. */
    public static ListenerEntry parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(text);
        }
        boolean omitted = parts.group(2).isEmpty();
        HostPort address =
                HostPort.typed((omitted ? "0.0.0.0" : parts.group(2)) + ":" + parts.group(3));
        return new ListenerEntry(
                parts.group(1).toUpperCase(Locale.ROOT),
                omitted ? "" : address.host(),
                address.port());
    }

    /** The address, with {@code otherwise} for an omitted host. */
    HostPort address(String otherwise) {
        return new HostPort(host.isEmpty() ? otherwise : host, port);
    }

    @Override
    public String toString() {
        return name + "://" + (host.isEmpty() ? ":" + port : address(host));
    }
}
