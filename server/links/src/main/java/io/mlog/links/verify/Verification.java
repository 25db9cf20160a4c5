package io.mlog.links.verify;

import io.mlog.core.metadata.image.Link;
import io.mlog.features.FeatureContext;
import io.mlog.links.setup.TopicFilter;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupSync;
import io.mlog.links.sync.SourceBrokers;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.VerifyLink;
import io.mlog.services.BrokerService;
import java.util.List;
import java.util.NavigableSet;

/** Serves the steps of {@code mlog link verify}: first the records, and then the groups. Blocks. */
public record Verification(
        FeatureContext context, BrokerService broker, Sources sources, GroupSync groups) {
    public VerifyLink.Response verify(VerifyLink.Request request) {
        Link link = context.log().image().links().existing(request.link());
        TopicFilter selected = new TopicFilter(request.topics(), List.of());
        Cursor cursor = request.cursor().map(Cursor::parse).orElseGet(Cursor::new);
        if (cursor.inGroups) {
            GroupSync.Comparison compared = groups.compare(link, selected, cursor.name);
            compared.next().ifPresent(group -> cursor.moveTo(group, 0));
            return new VerifyLink.Response(
                    0,
                    0,
                    0,
                    compared.groups(),
                    compared.differences(),
                    compared.notes(),
                    compared.next().map(_ -> cursor.toString()));
        }
        TopicsStep step =
                new TopicsStep(context, broker, link, new SourceBrokers(sources.of(link)), cursor);
        NavigableSet<String> topics = step.topics(selected);
        if (topics.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "link %1$s has no topic%2$s: mlog link describe %1$s lists its topics"
                            .formatted(
                                    link.name(),
                                    request.topics().isEmpty()
                                            ? ""
                                            : " that matches "
                                                    + String.join(" or ", request.topics())));
        }
        return step.run(topics);
    }
}
