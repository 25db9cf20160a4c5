package io.mlog.links.sync;

import io.mlog.core.links.OffsetCopy.Partition;
import io.mlog.links.sync.GroupRound.Mode;
import io.mlog.links.sync.GroupRound.Result;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Copies the group offsets for one cutover, in all topics of the link: an application that moves
 * with its output also needs its offsets in the inputs that still follow.
 *
 * <p>Other groups keep running on the source, so there may be no moment at which all are copied. A
 * group is done once this cluster has reached the offsets that were first read for it. For an
 * application that has stopped, those are its last ones. One thread; {@link #advance} blocks.
 */
public final class FinalOffsets {
    private static final int MAX_NOTES = 20;

    private final Supplier<GroupRound> rounds;
    private final Set<String> selected;
    private final Mode mode;
    private final Set<String> done = new HashSet<>();
    private final Map<String, Map<TopicPartition, Long>> goals = new HashMap<>();
    private final Map<String, String> keptLocally = new TreeMap<>();
    private final Set<String> unstarted = new TreeSet<>();

    /**
     * The result of one attempt.
     *
     * @param missing sentences about the offsets that no waiting will bring
     * @param awaited sentences about the other offsets that are not copied yet
     * @param lag the offsets that the link must still copy for them
     */
    public record Progress(List<String> missing, List<String> awaited, long lag) {}

    FinalOffsets(Supplier<GroupRound> rounds, Collection<String> selected, Mode mode) {
        this.rounds = rounds;
        this.selected = Set.copyOf(selected);
        this.mode = mode;
    }

    /** Copies the offsets of the groups that are not done. */
    public Progress advance() {
        GroupRound round = rounds.get();
        Attempt attempt = new Attempt(round);
        round.copyExcept(done, mode, attempt::add);
        round.omitted()
                .forEach(omission -> {
                    attempt.complete.remove(omission.group());
                    if (!omission.stopped()) {
                        attempt.awaited.add(omission.sentence());
                    }
                });
        round.failures().stream()
                .filter(failure -> failure.code().retriable())
                .forEach(failure -> attempt.awaited.add(failure.reason()));
        round.unstartedShareGroups().limit(MAX_NOTES).forEach(unstarted::add);
        done.addAll(attempt.complete);
        goals.keySet().removeAll(attempt.complete);
        return new Progress(
                round.missing(), attempt.awaited.stream().limit(MAX_NOTES).toList(), attempt.lag);
    }

    /** Sentences about the groups that do not continue at the source's offsets. */
    public List<String> notes(String link) {
        List<String> notes = new ArrayList<>(keptLocally.values());
        if (notes.size() > MAX_NOTES) {
            notes.set(
                    MAX_NOTES,
                    "More groups keep their local offsets: mlog link verify %s lists them."
                            .formatted(link));
        }
        notes.addAll(unstarted);
        return notes;
    }

    private final class Attempt {
        final GroupRound round;
        final Set<String> complete = new HashSet<>();
        final List<String> awaited = new ArrayList<>();
        long lag;

        Attempt(GroupRound round) {
            this.round = round;
        }

        void add(Result result) {
            note(result);
            boolean reached = true;
            for (Partition each : result.partitions()) {
                long behind = result.hasMembers() ? 0 : behind(result.group(), each);
                if (behind > 0 && reached) {
                    awaited.add(
                            "group '%s' has offset %d in %s on the source, but the link has copied only up to %d"
                                    .formatted(
                                            result.group(),
                                            each.source().offset(),
                                            each.name(),
                                            each.copiedEnd()));
                }
                reached &= behind == 0;
                lag += behind;
            }
            if (reached) {
                complete.add(result.group());
            }
        }

        private long behind(String group, Partition partition) {
            long offset = partition.source().offset();
            if (partition.promoted() || offset <= partition.copiedEnd()) {
                return 0;
            }
            Long first =
                    goals.computeIfAbsent(group, _ -> new HashMap<>())
                            .putIfAbsent(partition.name(), offset);
            if (first != null && first > partition.copiedEnd()) {
                // An offset may lie beyond the end of its partition.
                first = Math.min(first, round.sourceEnd(partition.name()));
            }
            return Math.max(0, Objects.requireNonNullElse(first, offset) - partition.copiedEnd());
        }

        /** In a topic that still follows, an application that has moved is ahead of the source. */
        private void note(Result result) {
            List<Partition> kept =
                    result.differing()
                            .filter(each ->
                                    selected.contains(each.name().topic())
                                            || (!each.promoted() && !result.isAhead(each)))
                            .toList();
            if (result.copy().moved() && !kept.isEmpty() && keptLocally.size() <= MAX_NOTES) {
                keptLocally.put(result.group(), round.describe(result, kept));
            }
        }
    }
}
