package io.mlog.links.feature;

import io.mlog.core.metadata.image.LinksImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeLinks;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.rpc.LinkService;
import io.mlog.services.Feature;
import io.mlog.services.Services;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts the links when the metadata has one or a request needs them, so that a broker without
 * links has no thread for them and does not load Kafka's client. Guarded by its monitor.
 */
public final class Links implements Feature, LinkService {
    private final FeatureContext context;
    private final Services services;
    private volatile @Nullable RunningLinks running;
    private boolean closed;

    public Links(FeatureContext context, Services services) {
        this.context = context;
        this.services = services;
    }

    @Override
    public synchronized void acted(MetadataImage image) {
        if (!closed && (running != null || !image.links().byName().isEmpty())) {
            started().acted(image);
        }
    }

    @Override
    public <R extends RpcResponse> CompletableFuture<R> serve(
            RpcRequest<R> request, Caller caller) {
        LinksImage links = context.log().image().links();
        if (request instanceof DescribeLinks.Request described && links.byName().isEmpty()) {
            described.name().ifPresent(links::existing);
            return CompletableFuture.completedFuture(
                    request.responseType().cast(new DescribeLinks.Response(List.of())));
        }
        return started().serve(request, caller);
    }

    private synchronized RunningLinks started() {
        if (closed) {
            throw new MlogException(
                    ErrorCode.NOT_READY, "the broker is stopping; retry in a moment");
        }
        RunningLinks links = running;
        if (links == null) {
            links = new RunningLinks(context, services);
            running = links;
        }
        return links;
    }

    @Override
    public void collect(Samples samples) {
        ifRunning(links -> links.collect(samples));
    }

    @Override
    public void report(FindingReport report) {
        ifRunning(links -> links.report(report));
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        ifRunning(RunningLinks::close);
    }

    private void ifRunning(Consumer<RunningLinks> action) {
        Optional.ofNullable(running).ifPresent(action);
    }
}
