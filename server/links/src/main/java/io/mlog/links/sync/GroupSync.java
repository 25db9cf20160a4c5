package io.mlog.links.sync;

import io.mlog.core.links.OffsetCopy;
import io.mlog.core.links.OffsetCopy.Partition;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkTask;
import io.mlog.links.copy.LinkProgress;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupRound.Mode;
import io.mlog.links.sync.GroupRound.Result;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.services.Services;
import io.mlog.services.text.ShellWord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Copies the offsets of consumer, streams and share groups, as {@link OffsetCopy} decides. Runs on
 * the controller. Thread-safe; the methods that copy block, and fail with an {@link MlogException}.
 */
public final class GroupSync implements LinkTask {
    private static final int ALL = Integer.MAX_VALUE;
    private static final int GROUPS_PER_COMPARISON = 128;
    private static final int MAX_NOTES = 20;

    /** How long a round is repeated while a coordinator loads or a transaction ends. */
    private static final long PATIENCE_MS = 2_000;

    private static final long COMPARISON_PATIENCE_MS = 10_000;
    private static final long RETRY_MS = 50;

    private final FeatureContext context;
    private final LocalCoordinators local;
    private final Sources sources;
    private final LinkProgress progress;
    private final Map<String, OffsetHistory> histories = new ConcurrentHashMap<>();
    private final Map<String, List<String>> blockers = new ConcurrentHashMap<>();

    /**
     * The comparison of some groups.
     *
     * @param next the first group that was not compared
     */
    public record Comparison(
            int groups, List<String> differences, List<String> notes, Optional<String> next) {}

    public GroupSync(
            FeatureContext context, Services services, Sources sources, LinkProgress progress) {
        this.context = context;
        this.local = new LocalCoordinators(context, services.groups());
        this.sources = sources;
        this.progress = progress;
    }

    @Override
    public void run(Link link) {
        if (context.log().image().links().topicsOf(link.name()).stream()
                .noneMatch(GroupRound::takesOffsets)) {
            return;
        }
        retrying(
                PATIENCE_MS,
                () -> {
                    GroupRound round = round(link, _ -> true);
                    round.copy("", ALL, Mode.COPY, _ -> {});
                    blockers.put(
                            link.name(),
                            round.failures().stream()
                                    .filter(e -> !e.code().retriable())
                                    .limit(MAX_NOTES)
                                    .map(e ->
                                            "Offsets cannot be copied, because %s."
                                                    .formatted(e.reason()))
                                    .toList());
                    requireComplete(round.failures());
                    return true;
                });
    }

    /** Why {@link #copyFinal} would fail, according to the last round. Does not block. */
    public List<String> blockers(Link link) {
        return blockers.getOrDefault(link.name(), List.of());
    }

    /**
     * Copies every offset in these topics, whose records must be complete here.
     *
     * @return sentences about the groups that do not continue at the source's offsets
     */
    public List<String> copyFinal(Link link, Collection<String> topics) {
        return finalRound(link, topics, Mode.COPY_SETTLED);
    }

    /**
     * The sentences that {@link #copyFinal} would return, and the missing group configs. Commits no
     * offset.
     */
    public List<String> warnings(Link link, Collection<String> topics) {
        List<String> warnings = new ArrayList<>();
        try {
            warnings.addAll(finalRound(link, topics, Mode.OBSERVE));
        } catch (MlogException e) {
            warnings.add("the groups were not checked: " + e.reason());
        }
        warnings.addAll(new GroupConfigs(sources.of(link), context.log().image()).warnings());
        return warnings;
    }

    private List<String> finalRound(Link link, Collection<String> topics, Mode mode) {
        Set<String> selected = Set.copyOf(topics);
        return retrying(
                PATIENCE_MS,
                () -> {
                    List<String> notes = new ArrayList<>();
                    GroupRound round =
                            round(link, topic -> selected.contains(topic) || isWritable(topic));
                    round.copy(
                            "",
                            ALL,
                            mode,
                            result -> {
                                List<Partition> kept =
                                        differing(result)
                                                .filter(each ->
                                                        selected.contains(each.name().topic()))
                                                .toList();
                                if (result.copy().moved()
                                        && !kept.isEmpty()
                                        && notes.size() <= MAX_NOTES) {
                                    notes.add(
                                            notes.size() == MAX_NOTES
                                                    ? "More groups keep their local offsets: mlog link verify %s lists them."
                                                            .formatted(link.name())
                                                    : describe(result, kept));
                                }
                            });
                    requireComplete(round.failures());
                    round.unstartedShareGroups().limit(MAX_NOTES).forEach(notes::add);
                    return notes;
                });
    }

    /** Sets the local offsets in these topics on the source, which must have all their records. */
    public void copyBack(Link link, Collection<String> topics) {
        retrying(
                PATIENCE_MS,
                () -> {
                    // A group may have moved since the last round.
                    round(link, _ -> true).copy("", ALL, Mode.OBSERVE, _ -> {});
                    GroupRound round = round(link, Set.copyOf(topics)::contains);
                    round.copyBack();
                    requireComplete(round.failures());
                    return true;
                });
    }

    /**
     * Must precede the link's adoption of these topics. If no round saw them promoted, the commits
     * from that time would look like new local commits, which the link does not overwrite. This
     * also applies to a reverse link, whose history can outlast its deletion until the next
     * rollback.
     */
    public void beforeAdoption(String link, Collection<String> topics) {
        OffsetHistory history = histories.get(link);
        if (history == null || topics.isEmpty()) {
            return;
        }
        history.copying.lock();
        try {
            history.markPromoted(Set.copyOf(topics));
        } finally {
            history.copying.unlock();
        }
    }

    /**
     * Compares a limited number of groups, from that name on. Unless the link is paused, they are
     * copied first, because running consumers are always ahead of the last round.
     */
    public Comparison compare(Link link, Predicate<String> topics, String first) {
        return retrying(
                COMPARISON_PATIENCE_MS,
                () -> {
                    List<String> differences = new ArrayList<>();
                    List<String> notes = new ArrayList<>();
                    Set<String> compared = new HashSet<>();
                    GroupRound round = round(link, _ -> true);
                    Optional<String> next =
                            round.copy(
                                    first,
                                    GROUPS_PER_COMPARISON,
                                    link.paused() ? Mode.OBSERVE : Mode.COPY,
                                    result -> {
                                        if (result.partitions().stream()
                                                .anyMatch(
                                                        each -> topics.test(each.name().topic()))) {
                                            compared.add(result.group());
                                        }
                                        List<Partition> differing =
                                                differing(result)
                                                        .filter(each ->
                                                                topics.test(each.name().topic()))
                                                        .toList();
                                        List<Partition> unexpected =
                                                differing.stream()
                                                        .filter(each -> !isExpected(result, each))
                                                        .toList();
                                        if (!unexpected.isEmpty()) {
                                            differences.add(describe(result, unexpected));
                                        } else if (!differing.isEmpty()) {
                                            notes.add(describe(result, differing));
                                        }
                                    });
                    requireComplete(
                            round.failures().stream().filter(e -> e.code().retriable()).toList());
                    round.failures()
                            .forEach(e ->
                                    differences.add(
                                            "Offsets cannot be compared, because %s."
                                                    .formatted(e.reason())));
                    round.unstartedShareGroups().forEach(notes::add);
                    return new Comparison(compared.size(), differences, notes, next);
                });
    }

    /** Releases the state of the links that this broker no longer synchronizes. Does not block. */
    public void prune() {
        Set<String> links = context.log().image().links().byName().keySet();
        blockers.keySet().retainAll(links);
        histories.forEach((link, history) -> {
            if ((!links.contains(link) || history.term != term())
                    && histories.remove(link, history)) {
                history.close();
            }
        });
    }

    private static Stream<Partition> differing(Result result) {
        return result.partitions().stream()
                .filter(each -> result.localOffset(each).offset() != each.wanted().offset());
    }

    private static boolean isExpected(Result result, Partition partition) {
        return partition.promoted()
                ? result.copy().moved()
                : result.hasMembers() && partition.local().offset() > partition.wanted().offset();
    }

    private static String describe(Result result, List<Partition> partitions) {
        Partition first = partitions.getFirst();
        long here = result.localOffset(first).offset();
        return "Group '%s' has offset %d in %s on the source, and %s here%s.%s"
                .formatted(
                        result.group(),
                        first.source().offset(),
                        first.name(),
                        here == OffsetCopy.NONE ? "none" : Long.toString(here),
                        partitions.size() == 1
                                ? ""
                                : " (%d partitions differ)".formatted(partitions.size()),
                        !result.copy().moved()
                                ? ""
                                : " The group was used in this cluster, so it keeps its local offsets."
                                        + (first.promoted() || result.hasMembers()
                                                ? ""
                                                : " To copy them again, run mlog group delete %s before the cutover."
                                                        .formatted(ShellWord.of(result.group()))));
    }

    private long term() {
        return context.quorum().quorumLeadership().term();
    }

    private boolean isWritable(String topic) {
        MetadataImage image = context.log().image();
        return image.topic(topic).filter(found -> image.links().isWritable(found.id())).isPresent();
    }

    private GroupRound round(Link link, Predicate<String> topics) {
        prune();
        return new GroupRound(
                local,
                new SourceBrokers(sources.of(link)),
                link,
                progress,
                histories.computeIfAbsent(
                        link.name(), _ -> new OffsetHistory(context.memory(), term())),
                topics);
    }

    private static void requireComplete(List<MlogException> failures) {
        if (!failures.isEmpty()) {
            MlogException first = failures.getFirst();
            throw new MlogException(
                    first.code(),
                    "the offsets of %s were not copied: %s"
                            .formatted(Plural.of(failures.size(), "group"), first.reason()));
        }
    }

    private static <T> T retrying(long patienceMs, Supplier<T> attempt) {
        long startNanos = System.nanoTime();
        for (int failures = 1; ; failures++) {
            try {
                return attempt.get();
            } catch (MlogException e) {
                if (!e.code().retriable()
                        || e.code() == ErrorCode.NOT_READY
                        || Thread.currentThread().isInterrupted()
                        || System.nanoTime() - startNanos
                                > TimeUnit.MILLISECONDS.toNanos(patienceMs)) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS * failures));
            }
        }
    }
}
