package io.mlog.broker.http;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.services.http.Http.Response;

/**
 * The page {@code /caught-up}, a readiness check for rolling updates: 503 until this broker's
 * replicas have been in sync once since its start. Afterwards it stays 200 while the broker serves,
 * so that the failure of another broker never takes this one out of a load balancer. Any thread.
 */
final class CaughtUp {
    private volatile boolean reached;

    Response page(HttpSite.Services services) {
        if (!services.broker().health().serves()) {
            return Response.text(503, "no: this broker cannot serve reads or writes");
        }
        if (!reached && !isInSync(services.topics().metadata(), services.broker().brokerId())) {
            return Response.text(503, "no: some replicas of this broker are not in the ISR yet");
        }
        reached = true;
        return Response.text(200, "yes");
    }

    private static boolean isInSync(MetadataImage image, int brokerId) {
        return image.topicsByName().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .noneMatch(partition -> lags(partition, brokerId));
    }

    /**
     * A replica cannot catch up without a leader, and one that is being added is not needed yet.
     */
    private static boolean lags(PartitionImage partition, int brokerId) {
        return partition.replicas().contains(brokerId)
                && !partition.isr().contains(brokerId)
                && !partition.addingReplicas().contains(brokerId)
                && partition.leader() != PartitionImage.NO_LEADER;
    }
}
