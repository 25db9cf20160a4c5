package io.mlog.protocol.oauth;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** The requests of one client to its OpenID Connect provider. Any thread; blocks. */
public final class OAuthClient {
    private final ProviderHttp http;
    private final Provider provider;
    private final ClientID id;
    private final Optional<ClientAuthentication> authentication;

    /** The values that bind the two halves of one authorization code flow. */
    public record Attempt(String redirectUri, String state, String nonce, String verifier) {}

    /** {@code basic} sends the secret in the Authorization header instead of the form. */
    public OAuthClient(
            ProviderHttp http,
            Provider provider,
            String id,
            Optional<String> secret,
            boolean basic) {
        this.http = http;
        this.provider = provider;
        this.id = new ClientID(id);
        this.authentication =
                secret.map(Secret::new)
                        .map(given ->
                                basic
                                        ? new ClientSecretBasic(this.id, given)
                                        : new ClientSecretPost(this.id, given));
    }

    /** The page at which a browser signs in. Sends no request. */
    public String authorizationUrl(Attempt attempt, String scopes, Map<String, String> parameters)
            throws IOException {
        var request =
                new AuthenticationRequest.Builder(
                                ResponseType.CODE,
                                Scope.parse(scopes),
                                id,
                                URI.create(attempt.redirectUri))
                        .endpointURI(provider.endpoint(Provider.AUTHORIZATION))
                        .state(new State(attempt.state))
                        .nonce(new Nonce(attempt.nonce))
                        .codeChallenge(
                                new CodeVerifier(attempt.verifier), CodeChallengeMethod.S256);
        parameters.forEach(request::customParameter);
        return request.build().toURI().toString();
    }

    /** Exchanges the code that the browser has brought. */
    public Tokens exchange(Attempt attempt, String code) throws IOException {
        return request(
                new AuthorizationCodeGrant(
                        new AuthorizationCode(code),
                        URI.create(attempt.redirectUri),
                        new CodeVerifier(attempt.verifier)),
                Map.of());
    }

    public Tokens refresh(String token) throws IOException {
        return request(new RefreshTokenGrant(new RefreshToken(token)), Map.of());
    }

    /** Sends a grant to the token endpoint. */
    public Tokens request(AuthorizationGrant grant, Map<String, String> parameters)
            throws IOException {
        URI url = provider.endpoint(Provider.TOKEN);
        TokenRequest.Builder request =
                authentication.isPresent()
                        ? new TokenRequest.Builder(url, authentication.get(), grant)
                        : new TokenRequest.Builder(url, id, grant);
        parameters.forEach(request::customParameter);
        return Tokens.of(http.post(request.build()));
    }

    public void revoke(String refreshToken) throws IOException {
        URI url = provider.endpoint(Provider.REVOCATION);
        RefreshToken token = new RefreshToken(refreshToken);
        http.post(
                authentication.isPresent()
                        ? new TokenRevocationRequest(url, authentication.get(), token)
                        : new TokenRevocationRequest(url, id, token));
    }
}
