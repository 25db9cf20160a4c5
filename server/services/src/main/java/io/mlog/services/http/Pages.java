package io.mlog.services.http;

import io.mlog.model.HostPort;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/** The handler of the web console's pages and their requests. Any thread; never blocks. */
public interface Pages extends HttpRoutes.Handler {

    /**
     * How the brokers are reached from within this one.
     *
     * @param self this broker, as clients are told
     * @param routes the address to connect to for one that clients are told
     * @param inProcess the address among these that needs no socket, with its replacement
     * @param tls empty for plain connections
     * @param clusterKeys for a login on behalf of a visitor; empty when there are no logins
     */
    record Network(
            HostPort self,
            UnaryOperator<HostPort> routes,
            Map<HostPort, SocketAddress> inProcess,
            Optional<Supplier<SSLContext>> tls,
            List<String> clusterKeys) {
        @Override
        public String toString() {
            return "the brokers from " + self;
        }
    }

    /** The cause and level of a finding. */
    record FindingKind(String cause, String level) {}

    /** The number of findings about groups, and the pending dead letters by share group. */
    record GroupCounts(Map<FindingKind, Integer> findings, Map<String, Long> pendingDeadLetters) {
        public static final GroupCounts NONE = new GroupCounts(Map.of(), Map.of());
    }

    /**
     * Examines the groups with the broker's own permissions, and counts the findings that clients
     * compute.
     */
    default CompletableFuture<GroupCounts> countGroupFindings() {
        return CompletableFuture.completedFuture(GroupCounts.NONE);
    }
}
