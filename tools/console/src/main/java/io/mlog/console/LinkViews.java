package io.mlog.console;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;
import static java.util.Comparator.comparingLong;

import io.mlog.protocol.AlterLink;
import io.mlog.protocol.DescribeLinks;
import io.mlog.protocol.DescribeTopic;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A cluster link with its topics, and the link of one topic. */
final class LinkViews {
    private static final Comparator<DescribeLinks.Topic> BY_LAG =
            comparingLong(topic -> topic.progress().lag().orElse(Long.MAX_VALUE));

    private static final Map<String, Comparator<DescribeLinks.Topic>> COLUMNS =
            Map.of(
                    "name", comparing(DescribeLinks.Topic::name),
                    "state", comparing(DescribeLinks.Topic::state),
                    "partitions", comparingInt(DescribeLinks.Topic::partitions),
                    "progress.lag", BY_LAG,
                    "progress.bytesPerSecond",
                            comparingLong(topic -> topic.progress().bytesPerSecond()));

    private LinkViews() {}

    /** {@code awaitsCutover} is false once no topic follows the source. */
    record Link(
            String state,
            List<String> from,
            String sourceClusterId,
            DescribeLinks.Progress progress,
            OptionalLong limitBytesPerSecond,
            boolean awaitsCutover,
            List<String> blockers,
            Rows<DescribeLinks.Topic> topics) {}

    record OfTopic(Optional<DescribeTopic.Link> link) {}

    /** The topics with an unknown or high lag come first. */
    static Link one(Visit visit, Query query) {
        DescribeLinks.Link link = visit.admin().links().describe(query.text("name"));
        return new Link(
                link.state(),
                link.from(),
                link.sourceClusterId(),
                link.progress(),
                link.limitBytesPerSecond(),
                link.topics().stream()
                        .anyMatch(topic -> List.of("following", "stopped").contains(topic.state())),
                link.blockers(),
                Rows.of(
                        link.topics().stream()
                                .filter(topic -> query.likes(topic.name()))
                                .sorted(BY_LAG.reversed())
                                .toList(),
                        query,
                        COLUMNS,
                        topic -> topic));
    }

    static OfTopic ofTopic(Visit visit, Query query) {
        return new OfTopic(visit.admin().describeTopic(query.text("topic")).link());
    }

    static List<String> pause(Visit visit, Query query) {
        return visit.admin()
                .links()
                .alter(AlterLink.Request.pausing(query.text("name"), true, false));
    }

    static List<String> resume(Visit visit, Query query) {
        return visit.admin()
                .links()
                .alter(AlterLink.Request.pausing(query.text("name"), false, false));
    }
}
