package io.mlog.protocol.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.ScramMechanism;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The endpoints in an issuer's OpenID Connect discovery document. Each is {@link
 * ProviderHttp#isSecure secure}.
 *
 * @param takesBasic whether the token endpoint accepts a client secret in the Authorization header
 */
public record Provider(String issuer, Map<String, String> endpoints, boolean takesBasic) {
    public static final String KEYS = "jwks_uri";
    public static final String AUTHORIZATION = "authorization_endpoint";
    public static final String DEVICE = "device_authorization_endpoint";
    public static final String TOKEN = "token_endpoint";
    public static final String REVOCATION = "revocation_endpoint";

    private static final int MAX_URL_CHARS = 2000;

    /** Requests the document of an issuer, which must name that issuer. Blocks. */
    public static Provider discover(ProviderHttp http, String issuer) throws IOException {
        if (!ProviderHttp.isSecure(issuer)) {
            throw new IOException("the issuer is not an https URL");
        }
        Provider found = read(http, issuer, Optional.empty());
        if (!found.issuer.equals(issuer)) {
            throw new IOException(
                    "the provider calls itself '%s', and the issuer must be spelled exactly so"
                            .formatted(found.issuer));
        }
        return found;
    }

    /** Requests the document below a URL, whatever issuer it names. Blocks. */
    public static Provider read(ProviderHttp http, String url, Optional<String> authorization)
            throws IOException {
        Map<?, ?> document =
                ProviderHttp.object(
                        http.get(
                                url.replaceFirst("/$", "") + "/.well-known/openid-configuration",
                                authorization));
        if (!(document.get("issuer") instanceof String issuer)
                || !issuer.matches("[ -~]{1," + MAX_URL_CHARS + "}")) {
            throw new IOException("the discovery document has no valid issuer");
        }
        Map<String, String> endpoints = new HashMap<>();
        for (String name : List.of(KEYS, AUTHORIZATION, DEVICE, TOKEN, REVOCATION)) {
            if (document.get(name) instanceof String endpoint
                    && endpoint.length() <= MAX_URL_CHARS
                    && ProviderHttp.isSecure(endpoint)) {
                endpoints.put(name, endpoint);
            }
        }
        return new Provider(
                issuer,
                Map.copyOf(endpoints),
                !(document.get("token_endpoint_auth_methods_supported") instanceof List<?> methods)
                        || methods.contains("client_secret_basic"));
    }

    /** The URL of one of the endpoints that this class names. */
    public String endpoint(String name) throws IOException {
        String url = endpoints.get(name);
        if (url == null) {
            throw new IOException(
                    "the provider's discovery document has no " + name + " with https");
        }
        return url;
    }

    /** The fields that bind a request to a verifier, by PKCE (RFC 7636). */
    public static Map<String, String> challengeOf(String verifier) {
        return Map.of(
                "code_challenge_method",
                "S256",
                "code_challenge",
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(ScramMechanism.SHA_256.hash(verifier.getBytes(UTF_8))));
    }
}
