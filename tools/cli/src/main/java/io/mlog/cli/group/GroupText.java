package io.mlog.cli.group;

import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.client.why.GroupOverview;
import io.mlog.client.why.ShareProgress;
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
    static String list(List<ListGroups.Group> groups, Map<String, ShareProgress> shares) {
        if (groups.isEmpty()) {
            return "no groups\n";
        }
        boolean anyShare = !shares.isEmpty();
        List<String> headings = new ArrayList<>(List.of("GROUP", "TYPE", "STATE", "PROTOCOL TYPE"));
        if (anyShare) {
            headings.addAll(ShareText.TOTALS);
        }
        Table table = new Table(headings.toArray(String[]::new));
        for (ListGroups.Group group : groups) {
            List<String> cells =
                    new ArrayList<>(
                            List.of(
                                    group.group(),
                                    group.groupType(),
                                    group.state(),
                                    orNone(group.protocolType())));
            if (anyShare) {
                cells.addAll(ShareText.totals(Optional.ofNullable(shares.get(group.group()))));
            }
            table.row(cells.toArray());
        }
        return table.text()
                + (shares.values().stream().allMatch(ShareProgress::isComplete)
                        ? ""
                        : "+ marks a total that lacks some partitions: see mlog why group\n");
    }

    static String describe(GroupOverview overview) {
        return describe(overview.group(), places(overview));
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
