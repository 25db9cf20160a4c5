package io.mlog.protocol.oauth;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.as.AuthorizationServerMetadata;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderConfigurationRequest;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.minidev.json.JSONObject;

/**
 * The endpoints in an issuer's OpenID Connect discovery document. Each is {@link
 * ProviderUrls#isSecure secure}.
 *
 * @param takesBasic whether the token endpoint accepts a client secret in the Authorization header
 */
public record Provider(String issuer, Map<String, String> endpoints, boolean takesBasic) {
    public static final String KEYS = "jwks_uri";
    public static final String AUTHORIZATION = "authorization_endpoint";
    public static final String DEVICE = "device_authorization_endpoint";
    public static final String TOKEN = "token_endpoint";
    public static final String REVOCATION = "revocation_endpoint";

    private static final List<String> ENDPOINTS =
            List.of(KEYS, AUTHORIZATION, DEVICE, TOKEN, REVOCATION);
    private static final int MAX_URL_CHARS = 2000;

    /** Requests the document of an issuer, which must name that issuer. Blocks. */
    public static Provider discover(ProviderHttp http, String issuer) throws IOException {
        if (!ProviderUrls.isSecure(issuer)) {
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
        JSONObject document =
                ProviderHttp.object(
                        http.get(
                                url.replaceFirst("/$", "")
                                        + OIDCProviderConfigurationRequest
                                                .OPENID_PROVIDER_WELL_KNOWN_PATH,
                                authorization));
        // The library rejects the whole document for a fault in a field that mlog does not use.
        document.keySet()
                .removeIf(name ->
                        !ENDPOINTS.contains(name)
                                && !name.matches("issuer|token_endpoint_auth_methods_supported"));
        AuthorizationServerMetadata metadata;
        try {
            metadata = AuthorizationServerMetadata.parse(document);
        } catch (ParseException | IllegalArgumentException e) {
            throw ProviderHttp.invalid("the discovery document", e);
        }
        String issuer = metadata.getIssuer().getValue();
        if (issuer.length() > MAX_URL_CHARS) {
            throw new IOException("the discovery document has no valid issuer");
        }
        Map<String, String> endpoints = new HashMap<>();
        for (String name : ENDPOINTS) {
            if (document.get(name) instanceof String endpoint
                    && endpoint.length() <= MAX_URL_CHARS
                    && ProviderUrls.isSecure(endpoint)) {
                endpoints.put(name, endpoint);
            }
        }
        List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
        return new Provider(
                issuer,
                Map.copyOf(endpoints),
                methods == null
                        || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC));
    }

    /** The URL of one of the endpoints that this class names. */
    public URI endpoint(String name) throws IOException {
        String url = endpoints.get(name);
        if (url == null) {
            throw new IOException(
                    "the provider's discovery document has no " + name + " with https");
        }
        return URI.create(url);
    }
}
