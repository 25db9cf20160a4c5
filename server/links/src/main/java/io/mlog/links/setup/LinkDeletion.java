package io.mlog.links.setup;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.DeleteLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Deletes a link without contacting its source, and says what remains. Blocks; any thread. */
public record LinkDeletion(FeatureContext context) {
    public DeleteLink.Response delete(DeleteLink.Request request) {
        MetadataImage image = context.log().image();
        String name = request.name();
        if (image.links().link(name).isEmpty()) {
            return new DeleteLink.Response(List.of());
        }
        List<String> following = new ArrayList<>();
        Map<String, List<String>> consequences = new TreeMap<>();
        for (LinkedTopic topic : image.links().topicsOf(name)) {
            String topicName = image.topic(topic.id()).orElseThrow().name();
            if (topic.state() == LinkState.FOLLOWING) {
                following.add(topicName);
            }
            Stream.concat(
                            Stream.of(fate(topic)),
                            topic.sourceFence().map(LinkDeletion::remainder).stream())
                    .forEach(it ->
                            consequences
                                    .computeIfAbsent(it, _ -> new ArrayList<>())
                                    .add(topicName));
        }
        if (!following.isEmpty() && !request.deleteTopics()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "link %1$s still copies %2$s: to keep these topics, first run 'mlog link cutover %1$s' or 'mlog link failover %1$s'; to delete them in this cluster, add --delete-topics"
                            .formatted(name, Listing.names(following)));
        }
        List<LinkStep> steps = List.of(new LinkStep.Delete(name, request.deleteTopics()));
        if (request.dryRun()) {
            LinkSteps.check(context.log(), steps);
        } else {
            LinkSteps.commit(context.log(), steps);
        }
        List<String> changes = new ArrayList<>();
        changes.add(
                "delete link %s, and keep the ACLs and quotas that it has copied".formatted(name));
        consequences.forEach(
                (sentence, topics) -> changes.add(sentence + ": " + Listing.names(topics)));
        return new DeleteLink.Response(Listing.sentences(changes));
    }

    private static String fate(LinkedTopic topic) {
        return switch (topic.state()) {
            case FOLLOWING ->
                    topic.stopped().isEmpty()
                            ? "permanently delete these topics in this cluster, even if the source no longer has them"
                            : "permanently delete these stopped topics, which may have the only copy of some records";
            case PROMOTING, PROMOTED ->
                    "keep these topics, but give up their rollback and stop copying their group offsets";
            case FENCED ->
                    "make these rolled-back topics writable in this cluster, although the source is in use";
        };
    }

    private static String remainder(LinkedTopic.Fence fence) {
        return switch (fence.method()) {
            case ACL -> "leave the ACL that denies WRITE to User:* on the source's topics";
            case MESSAGE_SIZE ->
                    "leave max.message.bytes=78 (previously %s) on the source's topics"
                            .formatted(fence.previous().orElse("not set"));
            case ACL_AND_SIZE ->
                    "leave the ACL that denies WRITE to User:*, and max.message.bytes=78 (previously %s), on the source's topics"
                            .formatted(fence.previous().orElse("not set"));
            case MLOG -> "leave the source's topics fenced";
        };
    }
}
