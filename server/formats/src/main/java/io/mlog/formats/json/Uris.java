package io.mlog.formats.json;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Resolves references as RFC 3986 does. Unlike {@link java.net.URI}, it accepts any text, because
 * the name of a registered reference need not be a valid URI.
 */
final class Uris {
    private Uris() {}

    /** Neither argument has a fragment. */
    static String resolve(String base, String reference) {
        if (reference.isEmpty()) {
            return base;
        }
        if (schemeLength(reference) > 0) {
            return reference;
        }
        int path = schemeLength(base);
        if (reference.startsWith("//")) {
            return base.substring(0, path) + reference;
        }
        boolean hasHost = base.startsWith("//", path);
        if (hasHost) {
            int slash = base.indexOf('/', path + 2);
            path = slash < 0 ? base.length() : slash;
        }
        String directory = base.substring(path, Math.max(path, base.lastIndexOf('/') + 1));
        if (reference.startsWith("/")) {
            directory = "";
        } else if (hasHost && directory.isEmpty()) {
            directory = "/";
        }
        return base.substring(0, path) + withoutDots(directory + reference);
    }

    /** Includes the colon; 0 if there is no scheme. */
    private static int schemeLength(String uri) {
        int colon = uri.indexOf(':');
        int slash = uri.indexOf('/');
        return slash >= 0 && slash < colon ? 0 : colon + 1;
    }

    private static String withoutDots(String path) {
        List<String> kept = new ArrayList<>();
        for (String segment : path.split("/", -1)) {
            if (segment.equals("..") && !kept.isEmpty() && !kept.getLast().equals("..")) {
                if (!kept.getLast().isEmpty()) {
                    kept.remove(kept.size() - 1);
                }
            } else if (!segment.equals(".")) {
                kept.add(segment);
            }
        }
        return String.join("/", kept);
    }

    static String withoutFragment(String uri) {
        int hash = uri.indexOf('#');
        return hash < 0 ? uri : uri.substring(0, hash);
    }

    /** Decoded; empty if there is none. */
    static String fragment(String uri) {
        int hash = uri.indexOf('#');
        String fragment = hash < 0 ? "" : uri.substring(hash + 1);
        try {
            return URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException literalPercentSign) {
            return fragment;
        }
    }
}
