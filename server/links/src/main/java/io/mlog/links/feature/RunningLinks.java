package io.mlog.links.feature;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkTask;
import io.mlog.links.copy.LinkFetchers;
import io.mlog.links.copy.LinkProgress;
import io.mlog.links.cutover.Cutover;
import io.mlog.links.cutover.CutoverChecks;
import io.mlog.links.cutover.Failover;
import io.mlog.links.cutover.SourceFence;
import io.mlog.links.cutover.SwitchWatch;
import io.mlog.links.cutover.Switches;
import io.mlog.links.rollback.MlogFence;
import io.mlog.links.rollback.ReverseLinks;
import io.mlog.links.rollback.Rollback;
import io.mlog.links.rollback.TopicFences;
import io.mlog.links.setup.KeyRotation;
import io.mlog.links.setup.LinkDefinitions;
import io.mlog.links.setup.LinkDeletion;
import io.mlog.links.setup.Recopy;
import io.mlog.links.setup.TopicSync;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.AccessSync;
import io.mlog.links.sync.GroupConfigSync;
import io.mlog.links.sync.GroupReaders;
import io.mlog.links.sync.GroupSync;
import io.mlog.links.verify.Verification;
import io.mlog.protocol.AcceptMissingOffsets;
import io.mlog.protocol.AlterLink;
import io.mlog.protocol.CreateLink;
import io.mlog.protocol.DeleteLink;
import io.mlog.protocol.DescribeLinkedPartitions;
import io.mlog.protocol.DescribeLinks;
import io.mlog.protocol.FenceTopics;
import io.mlog.protocol.RecopyLink;
import io.mlog.protocol.ReverseLink;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.SwitchLink;
import io.mlog.protocol.UnfenceTopics;
import io.mlog.protocol.VerifyLink;
import io.mlog.rpc.LinkService;
import io.mlog.services.Feature;
import io.mlog.services.Services;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Workers;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Connects the parts of the links in a broker that uses them. */
final class RunningLinks implements Feature, LinkService {
    private static final long SYNC_MS = 5_000;
    private static final int SYNC_THREADS = 8;
    private static final int REQUEST_THREADS = 4;
    private static final int MAX_WAITING_REQUESTS = 16;

    private final FeatureContext context;
    private final Sources sources;
    private final LinkFetchers fetchers;
    private final LinkProgress progress;
    private final GroupSync groups;
    private final LinkRequests requests;
    private final CutoverChecks cutoverChecks;
    private final Switches switches;
    private final SyncRounds rounds;
    private volatile boolean closed;

    RunningLinks(FeatureContext context, Services services) {
        this.context = context;
        Workers workers = context.workers();
        sources = new Sources(context);
        fetchers = new LinkFetchers(context, sources, new GroupReaders(context, services, sources));
        progress = new LinkProgress(context, fetchers);
        requests =
                new LinkRequests(
                        workers.bounded(
                                "mlog-link-request-",
                                REQUEST_THREADS,
                                MAX_WAITING_REQUESTS,
                                OnFailure.LOG));
        requests.on(DescribeLinks.Request.class, this::describe);
        List<LinkTask> tasks = new ArrayList<>();

        AccessSync access = new AccessSync(context, sources);
        TopicSync topics = new TopicSync(context, services.broker(), sources, access);
        LinkDefinitions definitions = new LinkDefinitions(context, sources, topics);
        requests.on(CreateLink.Request.class, definitions::create);
        requests.on(AlterLink.Request.class, definitions::alter);
        requests.on(RecopyLink.Request.class, new Recopy(context, sources)::recopy);
        requests.on(DeleteLink.Request.class, new LinkDeletion(context)::delete);
        tasks.add(new KeyRotation(context, sources));
        tasks.add(topics);
        groups = new GroupSync(context, services, sources, progress);
        GroupConfigSync groupConfigs = new GroupConfigSync(context, services, sources);
        tasks.addAll(List.of(groupConfigs, groups, access));
        Verification verification = new Verification(context, services.broker(), sources, groups);
        requests.on(VerifyLink.Request.class, verification::verify);

        SourceFence fence =
                new SourceFence(context, sources, new MlogFence(context.log(), sources));
        TopicFences fences = new TopicFences(context);
        requests.on(FenceTopics.Request.class, fences::fence);
        requests.on(UnfenceTopics.Request.class, fences::unfence);
        requests.on(
                ReverseLink.Request.class, new ReverseLinks(context, definitions, groups)::serve);
        cutoverChecks =
                new CutoverChecks(
                        context.log(),
                        sources,
                        fence,
                        groups,
                        groupConfigs,
                        topics,
                        this::syncFailure);
        switches =
                new Switches(
                        context,
                        Map.of(
                                SwitchLink.Kind.CUTOVER,
                                        new Cutover(
                                                context,
                                                sources,
                                                progress,
                                                fence,
                                                groups,
                                                groupConfigs,
                                                cutoverChecks,
                                                List.of(topics, access)),
                                SwitchLink.Kind.ROLLBACK,
                                        new Rollback(context, sources, progress, fence, groups),
                                SwitchLink.Kind.FAILOVER,
                                        new Failover(context, progress, groupConfigs)));
        requests.onBehalf(SwitchLink.Request.class, switches::serve);
        requests.onBehalf(AcceptMissingOffsets.Request.class, switches::serve);
        tasks.add(new SwitchWatch(context.log(), sources, fence, switches));

        rounds =
                new SyncRounds(
                        () -> context.log().image().links(),
                        () -> !closed && context.quorum().quorumLeadership().leading(),
                        workers.limitedByCallers("mlog-link-sync-", SYNC_THREADS, OnFailure.LOG),
                        tasks);
        Executor cleanup = workers.coalescing("mlog-link-cleanup", OnFailure.LOG);
        context.timer()
                .every(
                        workers.roundMs(SYNC_MS),
                        () -> {
                            groups.prune();
                            groupConfigs.prune();
                            verification.prune();
                            rounds.start();
                            cleanup.execute(sources::closeDeleted);
                        });
    }

    @Override
    public <R extends RpcResponse> CompletableFuture<R> serve(
            RpcRequest<R> request, Caller caller) {
        if (request instanceof DescribeLinkedPartitions.Request led) {
            return CompletableFuture.completedFuture(
                    request.responseType().cast(fetchers.progress(led.link())));
        }
        return requests.serve(request, caller);
    }

    private DescribeLinks.Response describe(DescribeLinks.Request request) {
        MetadataImage image = context.log().image();
        if (request.name().isEmpty()) {
            return new DescribeLinks.Response(
                    image.links().all().stream()
                            .map(link ->
                                    new LinkDescription(image, link, progress.of(link)).summary())
                            .toList());
        }
        Link link = image.links().existing(request.name().get());
        var reports = progress.of(link);
        List<String> blockers = new ArrayList<>(cutoverChecks.blockers(link, reports));
        // While topics follow, the list must name only what a cutover would be rejected for.
        if (image.links().topicsOf(link.name()).stream()
                .noneMatch(topic -> topic.state() == LinkState.FOLLOWING)) {
            syncFailure(link.name()).ifPresent(blockers::add);
        }
        return new DescribeLinks.Response(
                List.of(new LinkDescription(image, link, reports).details(blockers)));
    }

    private Optional<String> syncFailure(String link) {
        return rounds.failure(link);
    }

    @Override
    public void acted(MetadataImage image) {
        fetchers.acted(image);
    }

    @Override
    public void collect(Samples samples) {
        fetchers.collect(samples);
    }

    @Override
    public void report(FindingReport report) {
        fetchers.report(report);
        rounds.report(report);
    }

    @Override
    public void close() {
        closed = true;
        switches.close();
        fetchers.close();
        sources.close();
    }
}
