package io.mlog.protocol;

import java.util.Map;
import java.util.Optional;

/**
 * Returns the OpenID Connect provider at which a program can get a token. It needs no
 * authentication. A broker without {@code oauth-client-id} returns RESOURCE_NOT_FOUND.
 */
public final class DescribeSignIn {
    private DescribeSignIn() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Nothing("A client needs it to begin.")
    public record Request() implements RpcRequest<Response> {}

    /**
     * The response.
     *
     * @param clientId the ID of a public client
     * @param scopes separated by spaces
     * @param audience the audience that the broker requires of a token
     * @param parameters further parameters of the authorization request
     * @param clientSecret for a provider that requires a secret of public clients
     */
    public record Response(
            String issuer,
            String clientId,
            String scopes,
            Optional<String> audience,
            @OmitDefault Map<String, String> parameters,
            Optional<String> clientSecret)
            implements RpcResponse {}
}
