package io.mlog.links.rollback;

import io.mlog.client.AdminClient;
import io.mlog.client.ClientSettings;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.Link;
import io.mlog.links.cutover.Fencing;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.FenceTopics;
import io.mlog.protocol.UnfenceTopics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Fences topics on an mlog source through its JSON RPC. {@link TopicFences} serves the requests.
 */
public record MlogFence(MetadataLog log, Sources sources) implements Fencing {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_FRAME_BYTES = 4 << 20;

    @Override
    public void apply(Link link, List<String> topics) {
        List<String> ids =
                MovingTopic.named(log.image(), link, topics).stream()
                        .map(topic -> topic.id().toString())
                        .toList();
        try (AdminClient admin = connect(sources.of(link))) {
            onSource(() ->
                    admin.links()
                            .fence(
                                    new FenceTopics.Request(
                                            link.sourceClusterId(), log.image().clusterId(), ids)));
        }
    }

    @Override
    public void lift(Link link, List<String> topics) {
        Source source = sources.of(link);
        source.checkClusterId();
        try (AdminClient admin = connect(source)) {
            onSource(() ->
                    admin.links()
                            .unfence(
                                    new UnfenceTopics.Request(
                                            topics, Optional.of(log.image().clusterId()), false)));
        }
    }

    /** A client with the link's credentials, which the caller closes. */
    static AdminClient connect(Source source) {
        try {
            return AdminClient.connect(
                    ClientSettings.ofLinkProperties(source.properties().values())
                            .builder()
                            .addresses(
                                    source.bootstrapNodes().stream()
                                            .map(node -> new HostPort(node.host(), node.port()))
                                            .toList())
                            .requestTimeout(REQUEST_TIMEOUT)
                            .maxFrameBytes(MAX_FRAME_BYTES)
                            .build());
        } catch (IllegalArgumentException e) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG, "cannot connect to the source: " + e.getMessage());
        }
    }

    /** Keeps the operator from taking an error of the source for an error of this cluster. */
    static <R> R onSource(Supplier<R> call) {
        try {
            return call.get();
        } catch (MlogException failure) {
            boolean temporary =
                    failure.code().retriable() || failure.code() == ErrorCode.BROKER_NOT_AVAILABLE;
            throw new MlogException(
                    temporary ? ErrorCode.BROKER_NOT_AVAILABLE : ErrorCode.INVALID_REQUEST,
                    "a request to the source failed: " + failure.reason());
        }
    }
}
