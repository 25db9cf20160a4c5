package io.mlog.services.security;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The users, ACLs and quotas in the metadata. Any thread; never blocks. */
public interface SecurityService {
    /** Whether this broker looks at ACLs, if only on trial. */
    boolean usesAcls();

    /**
     * All of them, with what was changed at any broker before the call. The edge checks who may see
     * them.
     */
    CompletableFuture<AccessImage> read();

    /**
     * Makes all of the edits or none, and writes their audit lines. Completes when the brokers in
     * service act on them. Quotas need ALTER_CONFIGS on the cluster, the caller's own password
     * ALTER, and the others {@link Caller#requireAccessAdmin}. Fails with {@link
     * io.mlog.model.MlogException} without that permission, and as any change of the metadata.
     */
    CompletableFuture<Void> change(Caller caller, List<AccessEdit> edits, boolean validateOnly);

    /**
     * Throws the error with which {@link #change} rejects a principal that would match no client.
     */
    default void requireSpelling(AccessEdit edit) {}

    /** The same for the principal of an ACL. */
    default void requireSpelling(String principal) {}

    /**
     * How this broker would decide the attempt of a principal with these groups now. Writes no
     * audit line.
     */
    AccessDecision decide(SecurityReport.Attempt attempt, List<String> groups);

    /** What {@code mlog login} needs to get a token; empty without single sign-on. */
    Optional<SignInClient> signInClient();

    /** A public client of an OpenID Connect provider. */
    record SignInClient(
            String issuer,
            String clientId,
            String scopes,
            String audience,
            Map<String, String> parameters,
            Optional<String> clientSecret) {}

    /** Who is connected to this broker, or has left it recently. */
    default ClientReport clients() {
        return new ClientReport(List.of(), 0);
    }

    /** This broker's certificates and recent denials. */
    SecurityReport report();
}
