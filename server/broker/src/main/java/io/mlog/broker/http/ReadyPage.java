package io.mlog.broker.http;

import io.mlog.services.cluster.Health;
import io.mlog.services.http.Http.Response;
import java.util.ArrayList;
import java.util.List;

/**
 * The page {@code /ready} of a broker that has started: 503 only when it can neither read nor write
 * anything, since a load balancer then sends no clients here; otherwise 200 and {@code ready}. The
 * problems follow, one line each.
 */
final class ReadyPage {
    private ReadyPage() {}

    static Response of(Health health) {
        List<String> lines = new ArrayList<>();
        boolean otherCluster =
                health.problems().stream()
                        .anyMatch(each -> each.kind() == Health.Kind.OTHER_CLUSTER);
        String reason =
                otherCluster
                        ? "a node of another cluster is contacting this broker"
                        : "this broker cannot serve reads or writes";
        lines.add(health.serves() ? "ready" : "not ready: " + reason);
        lines.addAll(health.sentences());
        return Response.text(health.serves() ? 200 : 503, String.join("\n", lines));
    }
}
