package io.mlog.console;

import io.mlog.client.SeekPlan;
import io.mlog.client.StartAt;
import io.mlog.client.why.GroupLag;
import io.mlog.client.why.GroupOverview;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.Finding;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The list of groups, a group with its places, and the look before its offsets are set. */
final class GroupViews {
    private static final int MAX_EVENTS = 10;

    private GroupViews() {}

    /** {@code known} is false when no partition's lag is. */
    record Summary(
            String name,
            int members,
            boolean known,
            long records,
            long waitingMs,
            Optional<ShareViews.Totals> share) {
        static Summary of(GroupLag lag) {
            return new Summary(
                    lag.group().group(),
                    lag.group().members().size(),
                    !lag.lags().isEmpty(),
                    lag.records(),
                    lag.waitingMs(),
                    lag.share().map(ShareViews.Totals::of));
        }
    }

    record Listed(Summary summary, Optional<Finding> finding) {}

    record Place(
            TopicPartition partition,
            Optional<DescribeLag.Lag> lag,
            long waitingMs,
            long committedAtMs,
            Optional<String> member) {}

    record Member(String id, String client, String host, int partitions) {}

    record Group(
            Summary summary,
            String state,
            List<Finding> findings,
            List<String> topics,
            Rows<Place> places,
            List<Member> members,
            List<DescribeGroup.Event> events,
            Optional<ShareViews.Details> share) {}

    static Rows<Listed> list(Visit visit, Query query) {
        return Rows.of(
                visit.look().survey().groups().stream()
                        .filter(lag -> query.likes(lag.group().group()))
                        .toList(),
                query,
                lag -> new Listed(Summary.of(lag), lag.findings().stream().findFirst()));
    }

    static Group one(Visit visit, Query query) {
        GroupLag lag = visit.inspect().lag(query.text("group"));
        DescribeGroup.Response group = lag.group();
        // By minutes, so that rows which keep up do not change places at every look.
        List<GroupOverview.Place> places =
                lag.places().stream()
                        .filter(_ -> lag.share().isEmpty())
                        .sorted(
                                Comparator.comparingLong(
                                        place -> -lag.waitingMs(place.partition()) / 60_000))
                        .toList();
        return new Group(
                Summary.of(lag),
                group.state(),
                lag.findings(),
                places.stream()
                        .map(place -> place.partition().topic())
                        .distinct()
                        .sorted()
                        .toList(),
                Rows.of(places, query, place -> place(place, lag)),
                group.members().stream()
                        .limit(Rows.MAX_ROWS)
                        .map(member ->
                                new Member(
                                        member.memberId(),
                                        member.clientId(),
                                        member.host(),
                                        member.assigned().size()))
                        .toList(),
                group.events().reversed().stream().limit(MAX_EVENTS).toList(),
                lag.share().map(share -> ShareViews.details(lag, share, query)));
    }

    private static Place place(GroupOverview.Place place, GroupLag lag) {
        return new Place(
                place.partition(),
                Optional.ofNullable(lag.lags().get(place.partition())),
                lag.waitingMs(place.partition()),
                place.committedAtMs(),
                place.member().map(GroupViews::shortName));
    }

    static List<SeekPlan.Move> plan(Visit visit, Query query) {
        String to = query.text("to");
        StartAt where =
                switch (to) {
                    case "start" -> new StartAt.Beginning();
                    case "end" -> new StartAt.End();
                    case "time" -> new StartAt.Time(query.number("time"));
                    case "offset" -> new StartAt.Offset(query.number("offset"));
                    default ->
                            throw Query.refusal(
                                    "invalid value '%s' for 'to': expected start, end, time or offset"
                                            .formatted(to));
                };
        return SeekPlan.of(
                        visit.admin(),
                        query.text("group"),
                        query.optional("topic"),
                        query.optionalInt("partition").stream().boxed().collect(Collectors.toSet()),
                        where)
                .moves();
    }

    /** With the end of its id, since members often share the name of their client. */
    private static String shortName(DescribeGroup.Member member) {
        String id = member.memberId();
        return "%s (…%s)".formatted(member.clientId(), id.substring(Math.max(0, id.length() - 4)));
    }
}
