package io.mlog.broker.security;

import io.mlog.config.ConnectionRules;
import io.mlog.config.SecurityConfig.Demand;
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
        // The handshake does not settle this: a TLS session from another listener can be resumed.
        Optional<Peer.Certificate> shown =
                peer.certificate().filter(_ -> rules.clientCertificates() != Demand.OFF);
        if (shown.isEmpty()) {
            return peer.tls() && rules.clientCertificates() == Demand.REQUIRED
                    ? unidentified("this listener requires a client certificate", rules)
                    : as(Optional.empty(), peer, rules);
        }
        String subject = shown.get().subject();
        if (!shown.get().forClients()) {
            return unidentified(
                    "the certificate '%s' is not valid for client authentication, because its extended key usage lacks clientAuth"
                            .formatted(subject),
                    rules);
        }
        Optional<String> user =
                mapping.map(rule -> rule.userOf(subject))
                        .orElse(Optional.of(subject))
                        .filter(name -> !name.isEmpty() && !Principals.isReserved(name));
        return user.isEmpty() && mapping.isPresent()
                ? unidentified(
                        "principal-mapping-rules gives the certificate '%s' no user name, or a reserved one"
                                .formatted(subject),
                        rules)
                : as(user, peer, rules);
    }

    private static Admission as(Optional<String> user, Peer peer, ConnectionRules rules) {
        return new Admission(
                user, rules.login(), rules.requiresTls() && !peer.tls(), Optional.empty(), false);
    }

    private static Admission unidentified(String problem, ConnectionRules rules) {
        return new Admission(
                Optional.empty(),
                Demand.REQUIRED,
                false,
                Optional.of(problem),
                rules.login() == Demand.OFF || rules.clientCertificates() == Demand.REQUIRED);
    }
}
