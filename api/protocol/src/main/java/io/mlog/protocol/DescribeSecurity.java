package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.util.List;

/** Returns the certificates of the responding broker, and the operations that it has denied. */
public final class DescribeSecurity {
    private DescribeSecurity() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request() implements RpcRequest<Response> {}

    /**
     * The response.
     *
     * @param acls the value of the setting {@code acls}: off, trial or on
     * @param denials the most recent first
     */
    public record Response(
            String acls, @Default List<Certificate> certificates, @Default List<Denial> denials)
            implements RpcResponse {
        public Response {
            certificates = List.copyOf(certificates);
            denials = List.copyOf(denials);
        }
    }

    /**
     * A certificate that the broker presents or trusts.
     *
     * @param setting tls-certificate or tls-ca
     * @param expiresMs in ms since the epoch
     */
    public record Certificate(String setting, String subject, String issuer, long expiresMs) {}

    /**
     * An operation that was denied, or that {@code acls=trial} only logged.
     *
     * @param lastMs the time of the latest denial, in ms since the epoch
     */
    public record Denial(
            String principal,
            String host,
            Operation operation,
            ResourceType resourceType,
            String name,
            long count,
            long lastMs) {}
}
