package io.mlog.cli.top;

import io.mlog.admin.PendingDeadLetters;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.model.ByteSize;
import io.mlog.model.Elapsed;
import java.util.ArrayList;
import java.util.List;

/** Lays out a sample as lines of text. */
final class SampleText {
    /** The width of the widest table, without its column of names. */
    private static final int NUMBER_COLUMNS = 56;

    private static final int MIN_NAME_COLUMNS = 12;

    private SampleText() {}

    /** The whole sample. */
    static List<String> of(Sample sample) {
        return of(sample, Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** As much of each section as fits. */
    static List<String> of(Sample sample, int rows, int columns) {
        int nameColumns = Math.max(MIN_NAME_COLUMNS, columns - NUMBER_COLUMNS);
        List<List<String>> sections =
                List.of(
                        findings(sample),
                        brokers(sample, nameColumns),
                        topics(sample, nameColumns),
                        groups(sample, nameColumns));
        int[] heights = heights(sections, rows - 1 - sections.size());
        List<String> lines = new ArrayList<>();
        lines.add(
                "cluster %s  controller %s  %s"
                        .formatted(
                                sample.cluster(),
                                sample.controller().orElse("none"),
                                sample.time()));
        for (int i = 0; i < heights.length; i++) {
            lines.add("");
            lines.addAll(sections.get(i).subList(0, heights[i]));
            int hidden = sections.get(i).size() - heights[i];
            if (hidden > 0 && heights[i] > 1) {
                lines.set(lines.size() - 1, "... and " + (hidden + 1) + " more");
            }
        }
        return lines.stream().limit(rows).map(line -> clip(line, columns)).toList();
    }

    /** Escapes control characters, and shortens the end of a line that is too long. */
    static String clip(String line, int columns) {
        String text = Printable.of(line);
        return text.length() <= columns
                ? text
                : text.substring(0, Math.max(0, columns - 3)) + "...";
    }

    /** Divides the rows evenly. A short section leaves its rows to the others. */
    private static int[] heights(List<List<String>> sections, int rows) {
        int[] heights = new int[sections.size()];
        int left = Math.min(rows, sections.stream().mapToInt(List::size).sum());
        for (int i = 0; left > 0; i = (i + 1) % heights.length) {
            if (heights[i] < sections.get(i).size()) {
                heights[i]++;
                left--;
            }
        }
        return heights;
    }

    private static List<String> findings(Sample sample) {
        return sample.findings().isEmpty()
                ? List.of("No problems found.")
                : sample.findings().stream()
                        .map(each -> each.level() + ": " + each.sentence())
                        .toList();
    }

    private static List<String> brokers(Sample sample, int nameColumns) {
        Table table = new Table("BROKER", "STATE", "LEADS", "OUT OF SYNC", "IN/S", "OUT/S", "DISK");
        for (Sample.Broker broker : sample.brokers()) {
            table.row(
                    name(broker.node(), nameColumns),
                    broker.state(),
                    broker.leads(),
                    broker.outOfSync(),
                    broker.bytesInPerSecond().map(ByteSize::of).orElse("-"),
                    broker.bytesOutPerSecond().map(ByteSize::of).orElse("-"),
                    broker.diskPercent().map(percent -> percent + "%").orElse("-"));
        }
        return table.text().lines().toList();
    }

    private static List<String> topics(Sample sample, int nameColumns) {
        Table table = new Table("TOPIC", "PARTITIONS", "RECORDS/S", "SIZE");
        for (Sample.Topic topic : sample.topics()) {
            String mark = topic.partial() ? "+" : "";
            table.row(
                    name(topic.topic(), nameColumns),
                    topic.partitions(),
                    topic.recordsPerSecond().map(rate -> "%.1f".formatted(rate) + mark).orElse("-"),
                    ByteSize.of(topic.bytes()) + mark);
        }
        return sample.topics().isEmpty() ? List.of("No topics.") : table.text().lines().toList();
    }

    private static List<String> groups(Sample sample, int nameColumns) {
        boolean anyQueue =
                sample.groups().stream().anyMatch(group -> group.pendingDeadLetters().isPresent());
        Table table =
                new Table(
                        "GROUP",
                        "LAG (RECORDS)",
                        "LAG (TIME)",
                        "STATE",
                        anyQueue ? "DEAD LETTERS" : "");
        for (Sample.Group group : sample.groups()) {
            table.row(
                    name(group.group(), nameColumns),
                    group.records() + (group.partial() ? "+" : ""),
                    Elapsed.of(group.waitingMs()),
                    group.state(),
                    group.pendingDeadLetters()
                            .map(PendingDeadLetters::text)
                            .orElse(anyQueue ? "-" : ""));
        }
        return sample.groups().isEmpty()
                ? List.of("No groups reported.")
                : table.text().lines().toList();
    }

    /** Shortens the middle, because related names often differ only at their end. */
    private static String name(String name, int columns) {
        String text = Printable.of(name);
        int end = columns / 2;
        return text.length() <= columns
                ? text
                : clip(text, columns - end) + text.substring(text.length() - end);
    }
}
