package io.mlog.admin.why;

import io.mlog.client.why.GroupOverview;
import io.mlog.client.why.HoldingTransaction;
import io.mlog.client.why.Phrases;
import io.mlog.model.Elapsed;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Explains the state of a group: its members and their partitions, members that are behind and make
 * no progress, and why members have left. One use.
 */
final class GroupWhy {
    private static final int MAX_PLACES = 10;
    private static final int MAX_EVENTS = 10;

    private final DescribeGroup.Response group;
    private final List<GroupOverview.Place> places;
    private final Set<TopicPartition> heldBack;
    private final long nowMs;
    private final List<String> sentences = new ArrayList<>();

    private GroupWhy(GroupOverview overview, long nowMs) {
        this.group = overview.group();
        this.places = overview.places();
        this.heldBack = new TreeSet<>(overview.heldBack());
        this.nowMs = nowMs;
    }

    static List<String> sentences(
            GroupOverview overview, List<HoldingTransaction> holding, long nowMs) {
        GroupWhy why = new GroupWhy(overview, nowMs);
        why.state();
        why.members();
        if (!ShareProgress.appliesTo(why.group)) {
            why.lag();
        }
        why.transactions(holding);
        why.sentences.addAll(events(why.group, nowMs));
        return why.sentences;
    }

    private void state() {
        say(
                "Group %s uses the %s protocol and is %s in %s %s. Its coordinator is %s."
                        .formatted(
                                group.group(),
                                protocol(),
                                group.state(),
                                group.groupType().equals("classic") ? "generation" : "epoch",
                                group.epoch(),
                                group.coordinatorNodeId()));
        switch (group.state()) {
            case "Empty" ->
                    say(
                            "The group has no members, so nothing is being consumed. Its committed offsets are retained.");
            case "PreparingRebalance" ->
                    say(
                            "The group is waiting for its members to rejoin. A member that does not poll blocks the rebalance until its rebalance timeout expires.");
            case "CompletingRebalance" ->
                    say("The group is waiting for the group leader to assign the partitions.");
            case "Assigning", "Reconciling" ->
                    say(
                            "Partitions are being reassigned between members. A member that does not release its partitions in time is removed from the group.");
            case "NotReady" ->
                    say(
                            "The application is missing topics: its source topics do not exist or are not co-partitioned, or its internal topics cannot be created.");
            default -> {}
        }
    }

    private String protocol() {
        return switch (group.groupType()) {
            case "consumer" -> "consumer (KIP-848)";
            case "streams" -> "Kafka Streams (KIP-1071)";
            default -> group.groupType();
        };
    }

    private void members() {
        for (DescribeGroup.Member member : group.members()) {
            say(
                    "%s is assigned %s."
                            .formatted(
                                    name(member),
                                    member.assigned().isEmpty()
                                            ? nothing()
                                            : Phrases.list(
                                                    member.assigned().stream()
                                                            .map(Object::toString)
                                                            .toList())));
        }
    }

    private String nothing() {
        return group.state().equals("NotReady")
                ? "no partitions until the topics are ready"
                : "no partitions: the group has more members than partitions, or this member has just joined";
    }

    private void lag() {
        long behind = places.stream().mapToLong(GroupWhy::behind).sum();
        if (places.isEmpty()) {
            say("The group has no committed offsets.");
            return;
        }
        long unknown =
                places.stream()
                        .filter(each -> each.committed().isPresent() && each.end().isEmpty())
                        .count();
        if (places.stream().anyMatch(each -> each.beyondEnd().isPresent())) {
            places.stream()
                    .flatMap(each -> each.beyondEnd().stream())
                    .limit(MAX_PLACES)
                    .forEach(this::say);
        } else if (behind == 0 && unknown == 0) {
            say("The group has no lag in the partitions for which it has committed offsets.");
        }
        if (unknown > 0) {
            say(
                    "The total lag is at least %s. It leaves out %s for which no leader responded."
                            .formatted(
                                    Plural.of(behind, "record"), Plural.of(unknown, "partition")));
        } else if (behind > 0) {
            say("The total lag is %s.".formatted(Plural.of(behind, "record")));
        }
        standstills();
        places.stream()
                .filter(each -> each.lag().orElse(0) > 0 && each.member().isEmpty())
                .limit(MAX_PLACES)
                .forEach(each ->
                        say(
                                "%s has a lag of %s and is not assigned to any member."
                                        .formatted(
                                                each.partition(),
                                                Plural.of(each.lag().orElse(0), "record"))));
        places.stream()
                .filter(each -> each.end().isEmpty())
                .limit(MAX_PLACES)
                .forEach(each ->
                        say(
                                "The leader of %s did not report its high watermark: see mlog why partition %s."
                                        .formatted(each.partition(), each.partition())));
    }

    private void transactions(List<HoldingTransaction> holding) {
        for (TopicPartition partition : heldBack.stream().limit(MAX_PLACES).toList()) {
            say(
                    "The group is blocked by a transaction in %s. Consumers that use read_committed will continue when the transaction ends."
                            .formatted(partition));
            say(
                    holding.stream()
                            .filter(each -> each.partition().equals(partition))
                            .findFirst()
                            .map(oldest -> oldest.explain(nowMs))
                            .orElse("See mlog why partition %s.".formatted(partition)));
        }
    }

    private static long behind(GroupOverview.Place place) {
        return Math.max(0, place.lag().orElse(0));
    }

    /** Reports members that are alive, have records to read, and do not commit. */
    private void standstills() {
        Map<String, List<GroupOverview.Place>> byMember = new LinkedHashMap<>();
        for (GroupOverview.Place place : places) {
            place.member()
                    .ifPresent(member ->
                            byMember.computeIfAbsent(member.memberId(), _ -> new ArrayList<>())
                                    .add(place));
        }
        byMember.values().forEach(this::standstill);
    }

    private void standstill(List<GroupOverview.Place> read) {
        List<GroupOverview.Place> readable =
                read.stream()
                        .filter(each -> !each.drained() && !heldBack.contains(each.partition()))
                        .toList();
        long behind = readable.stream().mapToLong(GroupWhy::behind).sum();
        Optional<Long> lastMs =
                read.stream()
                        .map(GroupOverview.Place::committedAtMs)
                        .filter(at -> at >= 0)
                        .max(Comparator.naturalOrder());
        String who = name(read.get(0).member().orElseThrow());
        if (behind > 0 && lastMs.isPresent() && nowMs - lastMs.get() > GroupFindings.STALLED_MS) {
            say(
                    "%s has a lag of %s and has not committed for %s, although it is sending heartbeats. It is not polling, is still processing records, or does not commit offsets."
                            .formatted(
                                    who,
                                    Plural.of(behind, "record"),
                                    Elapsed.of(nowMs - lastMs.get())));
        } else if (behind > 0) {
            say("%s has a lag of %s.".formatted(who, Plural.of(behind, "record")));
        }
        long never =
                readable.stream()
                        .filter(each -> each.committed().isEmpty() && each.end().orElse(0) > 0)
                        .count();
        if (never > 0) {
            say(
                    "%s has not yet committed an offset for %s with records."
                            .formatted(who, Plural.of(never, "partition")));
        }
    }

    /** The group's latest events, oldest first. */
    static List<String> events(DescribeGroup.Response group, long nowMs) {
        return group.events().stream()
                .skip(Math.max(0, group.events().size() - MAX_EVENTS))
                .map(event ->
                        "%s ago: %s".formatted(Elapsed.of(nowMs - event.atMs()), event.what()))
                .toList();
    }

    static String name(DescribeGroup.Member member) {
        String client = member.clientId().isEmpty() ? "a client" : member.clientId();
        return "%s at %s (member %s)".formatted(client, member.host(), member.memberId());
    }

    private void say(String sentence) {
        sentences.add(sentence);
    }
}
