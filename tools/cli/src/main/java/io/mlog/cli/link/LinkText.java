package io.mlog.cli.link;

import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.model.ByteSize;
import io.mlog.model.Elapsed;
import io.mlog.protocol.DescribeLinks.Link;
import io.mlog.protocol.DescribeLinks.Progress;
import io.mlog.protocol.DescribeLinks.Topic;
import java.util.List;

/** Formats the descriptions of links for a terminal. */
final class LinkText {
    private LinkText() {}

    /**
     * One line for each sentence, even if a group or user of the source has a line break in its
     * name.
     */
    static String lines(List<String> sentences) {
        return String.join("\n", sentences.stream().map(Printable::of).toList());
    }

    static String list(List<Link> links) {
        Table table = new Table("LINK", "SOURCE", "STATE", "TOPICS", "LAG", "RATE");
        for (Link link : links) {
            table.row(
                    link.name(),
                    String.join(",", link.from()),
                    link.state(),
                    link.topicCount(),
                    lag(link.progress()),
                    rate(link.progress().bytesPerSecond()));
        }
        return links.isEmpty() ? "no links\n" : table.text();
    }

    static String details(Link link) {
        Table head = new Table("link", link.name());
        head.row(
                "source",
                "%s (cluster %s)".formatted(String.join(",", link.from()), link.sourceClusterId()));
        head.row("state", link.state());
        boolean following = link.topics().stream().anyMatch(LinkText::follows);
        if (following) {
            Progress progress = link.progress();
            head.row("copied", copied(progress));
            head.row("lag", lag(progress));
            head.row("rate", rate(progress.bytesPerSecond()));
            progress.remainingMs().ifPresent(ms -> head.row("time left", Elapsed.of(ms)));
        }
        link.limitBytesPerSecond().ifPresent(limit -> head.row("limit", rate(limit)));
        StringBuilder text =
                new StringBuilder(head.text()).append('\n').append(topics(link.topics()));
        if (!link.blockers().isEmpty()) {
            text.append(following ? "\nA cutover is not possible yet:\n" : "\nProblems:\n");
            link.blockers()
                    .forEach(each -> text.append("  - ").append(Printable.of(each)).append('\n'));
        } else if (following) {
            text.append("\nNothing prevents a cutover.\n");
        }
        return text.toString();
    }

    private static String topics(List<Topic> topics) {
        Table table = new Table("TOPIC", "STATE", "PARTITIONS", "COPIED", "LAG");
        for (Topic topic : topics) {
            table.row(
                    topic.name(),
                    topic.state(),
                    topic.partitions(),
                    follows(topic) ? copied(topic.progress()) : "-",
                    follows(topic) ? lag(topic.progress()) : "-");
        }
        return topics.isEmpty() ? "The link has no topics.\n" : table.text();
    }

    private static boolean follows(Topic topic) {
        return topic.state().equals("following") || topic.state().equals("stopped");
    }

    private static String copied(Progress progress) {
        if (progress.lag().isEmpty()) {
            return "unknown";
        }
        long lag = progress.lag().getAsLong();
        double share = progress.copiedOffsets() / ((double) progress.copiedOffsets() + lag);
        return (lag == 0 ? 100 : (int) (100 * share)) + " %";
    }

    private static String lag(Progress progress) {
        return progress.lag().isEmpty() ? "unknown" : Long.toString(progress.lag().getAsLong());
    }

    private static String rate(long bytesPerSecond) {
        return ByteSize.of(bytesPerSecond) + "/s";
    }
}
