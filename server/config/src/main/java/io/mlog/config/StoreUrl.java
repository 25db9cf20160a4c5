package io.mlog.config;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The location of a remote store. {@code toString} gives the URL in its normal form. */
public sealed interface StoreUrl {
    /**
     * {@code s3://BUCKET/PREFIX}.
     *
     * @param prefix empty, or ends with a slash
     */
    record InBucket(String bucket, String prefix) implements StoreUrl {
        private static final Pattern FORM = Pattern.compile("(?i)s3://([^/]*)(.*)");
        private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{1,254}");
        private static final Pattern SEGMENT = Pattern.compile("(?!\\.\\.?$)[^\\p{Cntrl}?#\\\\]+");

        /** A key has at most 1,024 bytes, and mlog's own part needs up to 200. */
        private static final int MAX_PREFIX_BYTES = 512;

        private static InBucket of(String bucket, String path) {
            if (!NAME.matcher(bucket).matches()) {
                throw new WrongValueException(
                        (bucket + path).contains("@")
                                ? ValueKind.Endpoint.NO_CREDENTIALS
                                : "s3:// must be followed by the name of a bucket; a server's address belongs in remote-endpoint");
            }
            StringBuilder prefix = new StringBuilder();
            for (String segment : path.split("/")) {
                if (!segment.isEmpty() && !SEGMENT.matcher(segment).matches()) {
                    throw new WrongValueException(
                            "the prefix must not contain ?, #, \\, control characters, or the names . and ..");
                }
                prefix.append(segment.isEmpty() ? "" : segment + "/");
            }
            if (prefix.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PREFIX_BYTES) {
                throw new WrongValueException(
                        "the prefix must have at most " + MAX_PREFIX_BYTES + " bytes");
            }
            return new InBucket(bucket, prefix.toString());
        }

        @Override
        public String toString() {
            return ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "");
        }
    }

    /** {@code file:///PATH}. */
    record InDirectory(Path path) implements StoreUrl {
        private static final Pattern FORM =
                Pattern.compile("(?i)file:(?://(?:localhost)?|(?!//))(/.*)");
        private static final Pattern LONE_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

        /** A space may be written as it is or as %20. */
        private static InDirectory of(String path) {
            String escaped = LONE_PERCENT.matcher(path).replaceAll("%25").replace("+", "%2B");
            return new InDirectory(
                    new ValueKind.Directory()
                            .parse(URLDecoder.decode(escaped, StandardCharsets.UTF_8))
                            .normalize());
        }

        @Override
        public String toString() {
            return "file://" + path.toString().replace("%", "%25");
        }
    }

    /**
     * Reads a URL.
     *
     * @throws IllegalArgumentException if it is not valid; the message does not repeat the text
     */
    static StoreUrl parse(String text) {
        String url = text.strip();
        Matcher bucket = InBucket.FORM.matcher(url);
        if (bucket.matches()) {
            return InBucket.of(bucket.group(1), bucket.group(2));
        }
        Matcher directory = InDirectory.FORM.matcher(url);
        if (directory.matches()) {
            return InDirectory.of(directory.group(1));
        }
        throw new IllegalArgumentException("not a URL of a remote store");
    }
}
