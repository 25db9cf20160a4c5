package io.mlog.links.rollback;

import static io.mlog.links.cutover.MovingTopic.listed;
import static io.mlog.links.cutover.MovingTopic.names;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.copy.LinkProgress;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.cutover.SourceFence;
import io.mlog.links.cutover.Switch;
import io.mlog.links.cutover.SwitchJob;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupSync;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.protocol.SwitchLink;
import io.mlog.protocol.SwitchLink.Request;
import io.mlog.protocol.SwitchLink.Response;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Returns promoted topics to the link's source. It selects the topics and makes the checks that
 * apply to every source; {@link KafkaRollback} and {@link MlogRollback} move the records.
 */
public final class Rollback implements Switch {
    private final FeatureContext context;
    private final Sources sources;
    private final LinkProgress progress;
    private final SourceFence fence;
    private final GroupSync groups;

    /** The steps that depend on the kind of source, for one request. All methods block. */
    interface Steps extends AutoCloseable {
        /** Adds to the lists, and throws if the rollback is impossible. */
        void plan(List<SwitchLink.Change> changes, List<String> warnings);

        void run(SwitchJob job);

        /**
         * Makes the source reject writes, before an abort allows them here.
         *
         * @return the topics for which it is too late, because the source has promoted them
         */
        List<String> blockSource(SwitchJob job);

        /** Follows an abort that has reached the source. This cluster accepts writes again. */
        default void aborted(SwitchJob job) {}

        @Override
        default void close() {}
    }

    public Rollback(
            FeatureContext context,
            Sources sources,
            LinkProgress progress,
            SourceFence fence,
            GroupSync groups) {
        this.context = context;
        this.sources = sources;
        this.progress = progress;
        this.fence = fence;
        this.groups = groups;
    }

    @Override
    public Response plan(
            Link link,
            List<String> selected,
            Request request,
            boolean acceptsMissingOffsets,
            Caller user) {
        List<String> names = pending(link, selected);
        if (names.isEmpty()) {
            return Response.plan(
                    "nothing to roll back: the writes of %s belong to the source"
                            .formatted(listed(selected)),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of());
        }
        List<SwitchLink.Change> changes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        List<String> blockers = new ArrayList<>();
        try (Steps steps = steps(link, names, request)) {
            requirePromotedHere(link, names);
            steps.plan(changes, warnings);
            warnings.addAll(leftBehind(names));
        } catch (MlogException failure) {
            blockers.add(failure.reason());
        }
        return Response.plan(
                "The rollback makes %s read-only in this cluster and writable on the source: %s"
                        .formatted(Plural.of(names.size(), "topic"), listed(names)),
                names,
                changes,
                warnings,
                blockers);
    }

    @Override
    public void run(SwitchJob job) {
        job.retry(() -> LinkSteps.await(context.log().barrier()));
        Link link = job.link();
        List<String> names = pending(link, job.topics());
        if (names.isEmpty()) {
            return;
        }
        try (Steps steps = steps(link, names, job.request())) {
            requirePromotedHere(link, names);
            steps.run(job);
        } catch (MlogException failure) {
            if (!unfinished(job).isEmpty()) {
                job.note(
                        "this cluster still rejects writes to %s: repeat the command to continue, or add --abort"
                                .formatted(listed(names(unfinished(job)))));
            }
            throw failure;
        }
    }

    @Override
    public void abort(SwitchJob job) {
        job.retry(() -> LinkSteps.await(context.log().barrier()));
        List<MovingTopic> topics = unfinished(job);
        if (topics.isEmpty()) {
            job.note("no topic is read-only for an unfinished rollback, so nothing was changed");
            return;
        }
        if (job.request().noFence()) {
            job.note(
                    "the source was not fenced and may accept writes too: keep all producers away from it");
        } else {
            blockSource(job, names(topics));
        }
        job.retry(() ->
                LinkSteps.commit(
                        context.log(),
                        topics.stream()
                                .map(topic -> new LinkStep.AbortRollback(topic.id()))
                                .toList()));
        job.note("this cluster accepts writes to %s again".formatted(listed(names(topics))));
        if (!job.request().noFence()) {
            try (Steps steps = steps(job.link(), names(topics), job.request())) {
                steps.aborted(job);
            }
        }
    }

    private void blockSource(SwitchJob job, List<String> names) {
        List<String> returned;
        try (Steps steps = steps(job.link(), names, job.request())) {
            returned = steps.blockSource(job);
        } catch (MlogException failure) {
            throw impossible(
                    "the source cannot be fenced, so the topics stay read-only here (%s): if the source is lost, add --no-fence"
                            .formatted(failure.reason()));
        }
        if (!returned.isEmpty()) {
            throw impossible(
                    "the source already accepts writes to %s: repeat the command without --abort"
                            .formatted(listed(returned)));
        }
    }

    private Steps steps(Link link, List<String> names, Request request) {
        ReturningTopics topics = new ReturningTopics(context, sources, progress, link, names);
        return link.sourceIsMlog()
                ? new MlogRollback(topics, fence, groups, request)
                : new KafkaRollback(topics, fence, groups);
    }

    /** A rollback to mlog has one more step after FinishRollback: the topic follows again. */
    private List<String> pending(Link link, List<String> names) {
        return names(
                MovingTopic.named(context.log().image(), link, names).stream()
                        .filter(topic ->
                                topic.linked().state() != LinkState.FOLLOWING
                                        && (link.sourceIsMlog() || !topic.linked().rolledBack()))
                        .toList());
    }

    private List<MovingTopic> unfinished(SwitchJob job) {
        Set<String> selected = Set.copyOf(job.topics());
        return MovingTopic.in(LinkState.FENCED, MovingTopic.all(context.log().image(), job.link()))
                .stream()
                .filter(topic -> selected.contains(topic.name()) && !topic.linked().rolledBack())
                .toList();
    }

    private void requirePromotedHere(Link link, List<String> names) {
        MetadataImage image = context.log().image();
        for (MovingTopic topic : MovingTopic.named(image, link, names)) {
            if (topic.linked().state() == LinkState.PROMOTING) {
                throw impossible(
                        "the failover of %s is unfinished: first run 'mlog link failover %s --topics %s'"
                                .formatted(topic.name(), link.name(), topic.name()));
            }
            Optional<String> next = image.links().fencedBy(topic.id());
            if (next.isPresent()) {
                throw impossible(
                        "%s was cut over to cluster %s: first run the rollback in that cluster"
                                .formatted(topic.name(), next.get()));
            }
        }
    }

    private List<String> leftBehind(List<String> names) {
        MetadataImage image = context.log().image();
        Set<String> returned = Set.copyOf(names);
        List<String> staying =
                image.topicsInOrder().stream()
                        .filter(topic -> image.links().isWritable(topic.id()))
                        .map(TopicImage::name)
                        .filter(name -> !returned.contains(name) && !InternalTopics.contains(name))
                        .toList();
        return staying.isEmpty()
                ? List.of()
                : List.of(
                        "these topics are not returned, so their new records are missing on the source, and they cannot share a transaction with a returned topic: "
                                + listed(staying));
    }

    static MlogException impossible(String reason) {
        return new MlogException(ErrorCode.INVALID_REQUEST, reason);
    }
}
