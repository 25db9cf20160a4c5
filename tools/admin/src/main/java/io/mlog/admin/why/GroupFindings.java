package io.mlog.admin.why;

import io.mlog.client.why.GroupOverview;
import io.mlog.client.why.Phrases;
import io.mlog.model.Elapsed;
import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.model.ReplayGroups;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives each partition in which a group is behind one cause, and tells each cause once. One use.
 */
final class GroupFindings {
    /**
     * A member that has records to read is stalled after this long without a commit. It is twice
     * the time between the automatic commits of Kafka's consumers.
     */
    static final long STALLED_MS = 10_000;

    /** Records that wait for longer are a warning. */
    private static final long LONG_WAIT_MS = 60_000;

    /**
     * Offsets that nobody has moved for longer are no warning: it may be a rare job, or an ended
     * one.
     */
    private static final long ABANDONED_MS = 24 * 3_600_000;

    private static final int MOST_NAMED = 3;

    private enum Cause {
        OFFSET_BEYOND_END(FindingCause.OFFSET_BEYOND_END),
        RECORDS_DELETED(FindingCause.RECORDS_DELETED),
        REBALANCING(FindingCause.REBALANCING),
        MEMBER_STALLED(FindingCause.MEMBER_STALLED),
        NO_READER(FindingCause.NO_READER),
        LINKED_GROUP(FindingCause.LINKED_GROUP),
        AT_TRANSACTION(FindingCause.AT_TRANSACTION),
        BEHIND(FindingCause.BEHIND),
        LEADER_SILENT(FindingCause.LEADER_SILENT),
        NOTHING_COMMITTED(FindingCause.NOTHING_COMMITTED);

        final FindingCause code;

        Cause(FindingCause code) {
            this.code = code;
        }
    }

    private final GroupLag lag;
    private final List<GroupOverview.Place> places;

    /** By member id; under the empty one for partitions without a member. */
    private final Map<String, Long> lastCommitMs = new HashMap<>();

    GroupFindings(GroupLag lag) {
        this.lag = lag;
        this.places = lag.places();
        places.forEach(
                place -> lastCommitMs.merge(reader(place), place.committedAtMs(), Math::max));
    }

    List<Finding> all() {
        Map<Cause, List<GroupOverview.Place>> byCause = new EnumMap<>(Cause.class);
        for (GroupOverview.Place place : places) {
            cause(place)
                    .filter(cause -> cause == Cause.OFFSET_BEYOND_END || !tracksReplays())
                    .ifPresent(cause ->
                            byCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(place));
        }
        Map<TopicPartition, Long> uncommitted = lag.uncommitted();
        if (!uncommitted.isEmpty()) {
            byCause.remove(Cause.NOTHING_COMMITTED);
        }
        return Stream.concat(
                        byCause.entrySet().stream()
                                .map(each -> finding(each.getKey(), each.getValue())),
                        uncommitted(uncommitted).stream())
                .sorted(Comparator.comparing(finding -> finding.level().equals(Finding.NOTE)))
                .toList();
    }

    private Optional<Finding> uncommitted(Map<TopicPartition, Long> held) {
        String name = lag.group().group();
        return held.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Finding.of(
                                Finding.NOTE,
                                FindingCause.NOTHING_COMMITTED,
                                "group",
                                name,
                                held.size(),
                                "%s: no offset has been committed in %s, so the lag leaves out up to %s."
                                        .formatted(
                                                name,
                                                Phrases.partitions(List.copyOf(held.keySet())),
                                                Plural.of(
                                                        held.values().stream()
                                                                .mapToLong(Long::longValue)
                                                                .sum(),
                                                        "record"))));
    }

    /** Such a group has no consumer, and stays behind until the next replay. */
    private boolean tracksReplays() {
        return ReplayGroups.contains(lag.group().group());
    }

    private Optional<Cause> cause(GroupOverview.Place place) {
        if (place.committed().isEmpty()) {
            return lastCommitMs.getOrDefault(reader(place), -1L) < 0
                    ? Optional.of(Cause.NOTHING_COMMITTED)
                    : Optional.empty();
        }
        DescribeLag.Lag here = lag.lags().get(place.partition());
        if (here == null) {
            return Optional.of(Cause.LEADER_SILENT);
        }
        if (here.at().offset() > here.end()) {
            return Optional.of(Cause.OFFSET_BEYOND_END);
        }
        if (here.readOnly()
                && lag.group().members().isEmpty()
                && here.at().offset() >= here.start()) {
            return Optional.of(Cause.LINKED_GROUP);
        }
        boolean fresh = here.nextMs().isPresent() && lag.waitingMs(place.partition()) < STALLED_MS;
        return here.records() == 0 || (fresh && place.member().isPresent())
                ? Optional.empty()
                : Optional.of(causeOfLag(place, here));
    }

    private Cause causeOfLag(GroupOverview.Place place, DescribeLag.Lag here) {
        if (here.at().offset() < here.start()) {
            return Cause.RECORDS_DELETED;
        }
        if (here.heldBack()) {
            return Cause.AT_TRANSACTION;
        }
        if (!lag.group().members().isEmpty() && !lag.group().state().equals("Stable")) {
            return Cause.REBALANCING;
        }
        if (place.member().isEmpty()) {
            return Cause.NO_READER;
        }
        return silentMs(place) > STALLED_MS ? Cause.MEMBER_STALLED : Cause.BEHIND;
    }

    private Finding finding(Cause cause, List<GroupOverview.Place> felt) {
        long waitingMs =
                felt.stream().mapToLong(place -> lag.waitingMs(place.partition())).max().orElse(0);
        long silentMs = felt.stream().mapToLong(this::silentMs).min().orElse(0);
        boolean abandoned =
                silentMs > ABANDONED_MS
                        && felt.stream().allMatch(place -> place.member().isEmpty());
        boolean ageUnknown =
                felt.stream()
                        .map(place -> lag.lags().get(place.partition()))
                        .anyMatch(here -> here != null && here.nextMs().isEmpty());
        boolean warns =
                switch (cause) {
                    case OFFSET_BEYOND_END, RECORDS_DELETED -> true;
                    case REBALANCING, MEMBER_STALLED, NO_READER, BEHIND ->
                            waitingMs > LONG_WAIT_MS || (ageUnknown && silentMs > LONG_WAIT_MS);
                    // For the first two the topic or the broker has the warning.
                    case AT_TRANSACTION, LEADER_SILENT, NOTHING_COMMITTED, LINKED_GROUP -> false;
                };
        String name = lag.group().group();
        String behind = waitingMs > 0 ? " is %s behind".formatted(Elapsed.of(waitingMs)) : "";
        return Finding.of(
                warns && !abandoned ? Finding.WARNING : Finding.NOTE,
                cause.code,
                "group",
                name,
                felt.size(),
                "%s%s: %s.".formatted(name, behind, reason(cause, felt, Elapsed.of(silentMs))));
    }

    private String reason(Cause cause, List<GroupOverview.Place> felt, String silence) {
        String where =
                felt.size() == 1
                        ? felt.get(0).partition().toString()
                        : Plural.of(felt.size(), "partition");
        String who =
                Phrases.some(
                        felt.stream()
                                .flatMap(place -> place.member().stream())
                                .map(member -> member.clientId() + " at " + member.host())
                                .distinct()
                                .toList(),
                        MOST_NAMED);
        return switch (cause) {
            case OFFSET_BEYOND_END ->
                    "the committed offset is past the end of the log in %s, for example because the topic was recreated; reset it with mlog group seek"
                            .formatted(where);
            case RECORDS_DELETED ->
                    "records in %s were deleted before the group read them".formatted(where);
            case REBALANCING ->
                    "the group is rebalancing (state %s) and is waiting for its members to accept their partitions"
                            .formatted(lag.group().state());
            case MEMBER_STALLED ->
                    "heartbeats are arriving from %s, but there has been no commit for %s; the consumer is not polling, is still processing records, or does not commit offsets"
                            .formatted(who, silence);
            case NO_READER ->
                    "no member is assigned to %s; the last commit was %s ago"
                            .formatted(where, silence);
            case LINKED_GROUP -> linked(where);
            case AT_TRANSACTION ->
                    "the group is blocked by an open transaction in %s and will continue when the transaction ends"
                            .formatted(where);
            case BEHIND ->
                    "offsets are being committed by %s, but the group has not caught up in %s"
                            .formatted(who, where);
            case LEADER_SILENT ->
                    "the lag in %s is unknown because no leader reported it".formatted(where);
            case NOTHING_COMMITTED ->
                    "the lag in %s is unknown because no offset has been committed by %s"
                            .formatted(where, who);
        };
    }

    static String linked(String partitions) {
        return "the group has no members here, and a cluster link keeps %s read-only; its consumers may be running in the other cluster"
                .formatted(partitions);
    }

    private long silentMs(GroupOverview.Place place) {
        return lag.nowMs() - lastCommitMs.getOrDefault(reader(place), 0L);
    }

    private static String reader(GroupOverview.Place place) {
        return place.member().map(DescribeGroup.Member::memberId).orElse("");
    }
}
