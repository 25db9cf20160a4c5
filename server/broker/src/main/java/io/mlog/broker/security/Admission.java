package io.mlog.broker.security;

import io.mlog.broker.config.ConnectionRules;
import io.mlog.broker.config.SecurityConfig.Demand;
import io.mlog.kafka.security.PrincipalMapping;
import io.mlog.model.Principals;
import java.util.Optional;

/**
 * What a connection has proved by its certificate, and what it still has to prove.
 *
 * @param user the user of its certificate
 * @param login whether it may or must authenticate; a {@code user} satisfies a requirement
 * @param lacksTls whether it is rejected for being a plaintext connection
 * @param certificateProblem why a certificate that it presented identifies nobody
 * @param onlyBrokers whether only the cluster key can make up for that problem
 */
public record Admission(
        Optional<String> user,
        Demand login,
        boolean lacksTls,
        Optional<String> certificateProblem,
        boolean onlyBrokers) {
    static Admission of(Peer peer, ConnectionRules rules, Optional<PrincipalMapping> mapping) {
        boolean lacksTls = rules.requiresTls() && !peer.tls();
        if (peer.certificate().isEmpty()) {
            return new Admission(
                    Optional.empty(), rules.login(), lacksTls, Optional.empty(), false);
        }
        Peer.Certificate certificate = peer.certificate().get();
        Optional<String> user =
                mapping.map(rule -> rule.userOf(certificate.subject()))
                        .orElse(Optional.of(certificate.subject()))
                        .filter(name -> !name.isEmpty() && !Principals.isReserved(name));
        if (certificate.forClients() && user.isPresent()) {
            return new Admission(user, rules.login(), lacksTls, Optional.empty(), false);
        }
        String problem =
                certificate.forClients()
                        ? "principal-mapping-rules gives the certificate '%s' no user name, or a reserved one"
                        : "the certificate '%s' is not valid for client authentication, because its extended key usage lacks clientAuth";
        return new Admission(
                Optional.empty(),
                Demand.REQUIRED,
                lacksTls,
                Optional.of(problem.formatted(certificate.subject())),
                rules.login() == Demand.OFF || rules.clientCertificates() == Demand.REQUIRED);
    }
}
