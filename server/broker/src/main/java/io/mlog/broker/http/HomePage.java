package io.mlog.broker.http;

import static io.mlog.broker.http.Html.escaped;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.security.Caller;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The plain status page: describes this port and its use, and lists the topics that the caller may
 * see.
 */
final class HomePage {
    /** Most partitions that the page lists. */
    private static final int MOST_ROWS = 1000;

    private static final String FRAME =
            """
            <h1>mlog</h1>
            <p>This port serves the Apache Kafka protocol, mlog's JSON RPC and HTTP.
            Cluster <b>%s</b>, broker <b>%d</b>.</p>
            <pre>
            echo hello | mlog produce greetings -b %s
            mlog consume greetings -b %s --from-beginning
            kcat -b %s -t greetings -C -e
            </pre>
            <p><a href="health">health</a> · <a href="ready">ready</a> · <a href="metrics">metrics</a></p>
            <h2>Topics</h2>
            %s
            """;

    private HomePage() {}

    static String of(HttpSite.Services services, String host, Caller caller) {
        String address = escaped(host);
        return FRAME.formatted(
                escaped(services.broker().clusterName().orElse(services.broker().clusterId())),
                services.broker().brokerId(),
                address,
                address,
                address,
                topics(services, caller));
    }

    private static String topics(HttpSite.Services services, Caller caller) {
        List<TopicImage> topics = sorted(services.topics().metadata(), caller);
        if (topics.isEmpty()) {
            return "<p>No topics yet.</p>";
        }
        StringBuilder rows = new StringBuilder();
        int left = MOST_ROWS;
        for (TopicImage topic : topics) {
            for (PartitionImage partition : topic.partitions()) {
                if (left-- > 0) {
                    rows.append(row(services, topic, partition));
                }
            }
        }
        return "<div class=scrolls role=region aria-label=Topics tabindex=0><table><tr><th>topic</th><th class=n>partition</th><th class=n>log start offset</th>"
                + "<th class=n>high watermark</th><th class=n>bytes</th><th>state</th></tr>"
                + rows
                + "</table></div>"
                + (left < 0 ? "<p>… and " + Plural.of(-left, "more partition") + "</p>" : "");
    }

    private static List<TopicImage> sorted(MetadataImage image, Caller caller) {
        return image.topicsByName().values().stream()
                .filter(topic -> caller.sees(topic.name()))
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    private static String row(
            HttpSite.Services services, TopicImage topic, PartitionImage partition) {
        Optional<PartitionStatus> status =
                services.records().status(new TopicPartition(topic.name(), partition.partition()));
        return "<tr><td>%s</td><td class=n>%d</td><td class=n>%s</td><td class=n>%s</td><td class=n>%s</td><td>%s</td></tr>%n"
                .formatted(
                        escaped(topic.name()),
                        partition.partition(),
                        status.map(s -> "%,d".formatted(s.logStartOffset())).orElse("–"),
                        status.map(s -> "%,d".formatted(s.highWatermark())).orElse("–"),
                        status.map(s -> "%,d".formatted(s.sizeBytes())).orElse("–"),
                        status.map(s -> s.problem().isEmpty() ? "online" : escaped(s.problem()))
                                .orElse("not on this broker"));
    }
}
