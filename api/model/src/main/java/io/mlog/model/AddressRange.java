package io.mlog.model;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of IP addresses in CIDR notation. Host names are never resolved. Immutable.
 *
 * @hidden For mlog's own modules.
 */
public final class AddressRange {
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern FORM =
            Pattern.compile(
                    "(?:(?<v4>(?:%1$s\\.){3}%1$s)|(?<v6>[0-9a-fA-F]*:[0-9a-fA-F:.]+)(?:%%[^/]+)?)(?:/(?<bits>\\d{1,3}))?"
                            .formatted(OCTET));

    private final byte[] address;
    private final int bits;

    private AddressRange(byte[] address, int bits) {
        this.address = address;
        this.bits = bits;
    }

    /** Reads {@code 10.0.0.0/8}, {@code fd00::/16} or one address; empty for any other text. */
    public static Optional<AddressRange> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            String v4 = parts.group("v4");
            byte[] address =
                    InetAddress.getAllByName(v4 != null ? v4 : "[" + parts.group("v6") + "]")[0]
                            .getAddress();
            int all = address.length * Byte.SIZE;
            int bits = parts.group("bits") == null ? all : Integer.parseInt(parts.group("bits"));
            return bits <= all ? Optional.of(new AddressRange(address, bits)) : Optional.empty();
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }

    /** Whether every address of {@code other} is in this range. */
    public boolean contains(AddressRange other) {
        if (address.length != other.address.length || other.bits < bits) {
            return false;
        }
        int at = Arrays.mismatch(address, other.address);
        return at < 0
                || at * Byte.SIZE
                                + Integer.numberOfLeadingZeros(
                                        (address[at] ^ other.address[at]) << 24)
                        >= bits;
    }
}
