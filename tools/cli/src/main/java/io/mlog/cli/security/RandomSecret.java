package io.mlog.cli.security;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Passwords and keys that nobody has to remember. */
final class RandomSecret {
    private static final SecureRandom RANDOM = new SecureRandom();

    private RandomSecret() {}

    /** 192 bits, in characters that no file or shell treats specially. */
    static String next() {
        byte[] bytes = new byte[24];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
