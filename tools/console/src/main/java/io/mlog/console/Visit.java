package io.mlog.console;

import io.mlog.admin.ClientPool;
import io.mlog.admin.GroupList;
import io.mlog.admin.Inspector;
import io.mlog.admin.TopicRates;
import io.mlog.admin.why.GroupLag;
import io.mlog.client.AdminClient;
import io.mlog.model.HostPort;
import io.mlog.protocol.DescribeLoad;
import io.mlog.services.http.Pages;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The cluster as the sender of one request may see it. */
final class Visit {
    /** Looks that lie further apart say nothing about the present rate. */
    private static final long MAX_RATE_MS = 60_000;

    private final AdminClient admin;
    private final HostPort address;
    private final boolean logins;
    private final boolean secure;
    private final boolean mayHaveSchemas;
    private final Visitor visitor;
    private final ConsoleMemory.Account memory;

    /** The topics, with the records per second of each since the look before. */
    record Look(List<DescribeLoad.Topic> topics, Map<String, Double> rates, long atMs) {
        double rate(DescribeLoad.Topic topic) {
            return rates.getOrDefault(topic.name(), 0.0);
        }
    }

    Visit(Visitor visitor, AdminClient admin, ConsoleMemory.Account memory, ClientPool clients) {
        Pages.Network network = clients.network();
        this.mayHaveSchemas = clients.mayHaveSchemas();
        this.visitor = visitor;
        this.admin = admin;
        this.memory = memory;
        this.address = network.self();
        this.logins = !network.clusterKeys().isEmpty();
        this.secure = logins || network.tls().isPresent();
    }

    ConsoleMemory.Account memory() {
        return memory;
    }

    AdminClient admin() {
        return admin;
    }

    Inspector inspect() {
        return new Inspector(admin);
    }

    /** The address of the broker that serves the console, as clients are told. */
    HostPort address() {
        return address;
    }

    /** Whether the broker knows logins. */
    boolean logins() {
        return logins;
    }

    /** Whether a command needs more than an address to connect. */
    boolean isSecure() {
        return secure;
    }

    boolean mayHaveSchemas() {
        return mayHaveSchemas;
    }

    Look look() {
        return look(() -> inspect().topics());
    }

    Look look(Supplier<List<DescribeLoad.Topic>> present) {
        return visitor.look.get(before -> {
            List<DescribeLoad.Topic> topics = memory.complete(present);
            long nowMs = CachedResult.risingMs();
            return new Look(
                    topics,
                    before.filter(last -> nowMs - last.atMs <= MAX_RATE_MS)
                            .map(last -> TopicRates.between(last.topics, topics, nowMs - last.atMs))
                            .orElse(Map.of()),
                    nowMs);
        });
    }

    ClusterViews.Overview overview() {
        return visitor.overview.get(
                _ -> memory.complete(() -> ClusterViews.overview(this, ClusterViews.MAX_EXAMINED)));
    }

    /** The exact lag of every group, which is expensive in a large cluster. */
    GroupList<GroupLag> allLags() {
        return visitor.lags.get(_ -> memory.complete(() -> inspect().listLags(_ -> true)));
    }

    /** The next results are new ones. */
    void forget() {
        visitor.look.forget();
        visitor.overview.forget();
        visitor.lags.forget();
    }
}
