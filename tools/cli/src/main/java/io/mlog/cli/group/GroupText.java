package io.mlog.cli.group;

import io.mlog.admin.PendingDeadLetters;
import io.mlog.admin.why.GroupLag;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.client.why.GroupOverview;
import io.mlog.model.ReplayGroups;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.ListGroups;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** The description of consumer groups for people. */
final class GroupText {
    private static final String NONE = "-";

    private GroupText() {}

    /** The columns of share groups appear only if there is one. */
    static String list(
            List<ListGroups.Group> groups,
            Map<String, GroupLag> lags,
            Map<String, PendingDeadLetters> deadLetters) {
        if (groups.isEmpty()) {
            return "no groups\n";
        }
        boolean anyShare = lags.values().stream().anyMatch(lag -> lag.share().isPresent());
        List<String> headings = new ArrayList<>(List.of("GROUP", "TYPE", "STATE", "PROTOCOL TYPE"));
        if (anyShare) {
            headings.addAll(ShareText.TOTALS);
            headings.add("PENDING DEAD LETTERS");
        }
        // New columns go last, because scripts split the lines into words.
        headings.add("LAG");
        Table table = new Table(headings.toArray(String[]::new));
        for (ListGroups.Group group : groups) {
            List<String> cells =
                    new ArrayList<>(
                            List.of(
                                    group.group(),
                                    group.groupType(),
                                    group.state(),
                                    orNone(group.protocolType())));
            Optional<GroupLag> lag = Optional.ofNullable(lags.get(group.group()));
            if (anyShare) {
                cells.addAll(ShareText.totals(lag.flatMap(GroupLag::share)));
                cells.add(
                        Optional.ofNullable(deadLetters.get(group.group()))
                                .map(PendingDeadLetters::text)
                                .orElse(NONE));
            }
            cells.add(
                    lag.filter(GroupText::isMonitored)
                            .map(known -> known.records() + (known.isPartial() ? "+" : ""))
                            .orElse(NONE));
            table.row(cells.toArray());
        }
        return table.text()
                + (lags.values().stream()
                                .filter(GroupText::isMonitored)
                                .noneMatch(GroupLag::isPartial)
                        ? ""
                        : "+ marks a total that lacks some partitions: see mlog why group\n");
    }

    /** A group that records replays has no consumer. */
    private static boolean isMonitored(GroupLag lag) {
        return !ReplayGroups.contains(lag.group().group());
    }

    /** {@code uncommitted} has the number of records in each partition without a commit. */
    static String describe(GroupOverview overview, Map<TopicPartition, Long> uncommitted) {
        Table table = new Table("TOPIC", "PARTITION WITHOUT A COMMIT", "RECORDS");
        uncommitted.forEach((partition, records) ->
                table.row(partition.topic(), partition.partition(), records));
        return describe(
                overview.group(),
                places(overview) + (uncommitted.isEmpty() ? "" : "\n" + table.text()));
    }

    /** The description, with {@code partitions} between the heading and the members. */
    static String describe(DescribeGroup.Response group, String partitions) {
        StringBuilder text =
                new StringBuilder(
                        "group %s   %s   %s   %s %d   assignor %s   coordinator %s\n"
                                .formatted(
                                        Printable.of(group.group()),
                                        group.groupType(),
                                        group.state(),
                                        group.groupType().equals("classic")
                                                ? "generation"
                                                : "epoch",
                                        group.epoch(),
                                        Printable.of(orNone(group.assignor())),
                                        group.coordinatorNodeId()));
        text.append('\n').append(partitions);
        text.append('\n').append(members(group));
        if (!group.events().isEmpty()) {
            text.append('\n').append(events(group));
        }
        return text.toString();
    }

    private static String places(GroupOverview overview) {
        List<GroupOverview.Place> places = overview.places();
        if (places.isEmpty()) {
            return "no committed offsets\n";
        }
        Table table =
                new Table(
                        "TOPIC",
                        "PARTITION",
                        "COMMITTED OFFSET",
                        "END OFFSET",
                        "LAG",
                        "COMMITTED AT",
                        "MEMBER");
        for (GroupOverview.Place place : places) {
            table.row(
                    place.partition().topic(),
                    place.partition().partition(),
                    number(place.committed()),
                    number(place.end()),
                    number(place.lag()),
                    place.committedAtMs() < 0 ? NONE : time(place.committedAtMs()),
                    place.member().map(DescribeGroup.Member::memberId).orElse(NONE));
        }
        return table.text()
                + places.stream()
                        .flatMap(place -> place.beyondEnd().stream())
                        .map(sentence -> Printable.of(sentence) + "\n")
                        .collect(Collectors.joining());
    }

    private static String members(DescribeGroup.Response group) {
        if (group.members().isEmpty()) {
            return "no members\n";
        }
        Table table = new Table("MEMBER", "INSTANCE", "CLIENT", "HOST", "EPOCH", "ASSIGNMENT");
        for (DescribeGroup.Member member : group.members()) {
            table.row(
                    member.memberId(),
                    member.instanceId().orElse(NONE),
                    orNone(member.clientId()),
                    orNone(member.host()),
                    member.epoch(),
                    orNone(
                            member.assigned().stream()
                                    .map(Object::toString)
                                    .collect(Collectors.joining(","))));
        }
        return table.text();
    }

    private static String events(DescribeGroup.Response group) {
        Table table = new Table("TIME", "EPOCH", "EVENT");
        for (DescribeGroup.Event event : group.events()) {
            table.row(time(event.atMs()), event.epoch() < 0 ? NONE : event.epoch(), event.what());
        }
        return table.text();
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.MILLIS).toString();
    }

    private static String number(OptionalLong value) {
        return value.isPresent() ? Long.toString(value.getAsLong()) : NONE;
    }

    private static String orNone(String text) {
        return text.isEmpty() ? NONE : text;
    }
}
