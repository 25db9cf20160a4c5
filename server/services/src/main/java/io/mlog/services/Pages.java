package io.mlog.services;

import io.mlog.model.HostPort;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/**
 * Pages that a program around a broker adds to its port. The broker has checked the host's name,
 * the origin and the login before it asks. Any thread; only {@link #close} blocks.
 */
public interface Pages extends AutoCloseable {
    /**
     * Who asks.
     *
     * @param host the IP address
     * @param mayChange whether commands are offered; ACLs still decide on each
     * @param session whether there is a login that the visitor can end
     */
    record Visitor(String principal, String host, boolean mayChange, boolean session) {}

    /** A GET or a POST, with the first value of each parameter of its query. */
    record Request(
            boolean post, String path, Map<String, String> query, String body, Visitor visitor) {}

    /** A whole answer, with its HTTP status. */
    record Answer(int status, String contentType, ByteBuffer body) {}

    /**
     * How the brokers are reached from within this one.
     *
     * @param self this broker, as clients are told
     * @param routes the address to connect to for one that clients are told
     * @param tls empty for plain connections
     * @param clusterKeys for a login on behalf of a visitor; empty when there are no logins
     */
    record Network(
            HostPort self,
            UnaryOperator<HostPort> routes,
            Optional<Supplier<SSLContext>> tls,
            List<String> clusterKeys) {
        @Override
        public String toString() {
            return "the brokers from " + self;
        }
    }

    /** Answers; a refusal is an answer too. */
    CompletableFuture<Answer> answer(Request request);

    /** The cause and level of a finding. */
    record FindingKind(String cause, String level) {}

    /**
     * Examines the groups with the broker's own permissions, and counts the findings that clients
     * compute.
     */
    default CompletableFuture<Map<FindingKind, Integer>> countGroupFindings() {
        return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    void close();
}
