package io.mlog.protocol.oauth;

/** Checks the URLs of an identity provider, without loading the OAuth library. */
public final class ProviderUrls {
    private ProviderUrls() {}

    /**
     * Whether the URL has HTTPS or a loopback address, so that nobody on the network can read or
     * change it.
     */
    public static boolean isSecure(String url) {
        return url.matches(
                "(?i)https://[!-~]+|http://(localhost|127\\.0\\.0\\.1)(:\\d+)?(/[!-~]*)?");
    }
}
