package io.mlog.links.sync;

import io.mlog.core.links.OffsetCopy;
import io.mlog.core.links.OffsetCopy.Partition;
import io.mlog.core.metadata.image.Link;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkTask;
import io.mlog.links.copy.LinkProgress;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupRound.Mode;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.services.Services;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Copies the offsets of consumer, streams and share groups, as {@link OffsetCopy} decides. Runs on
 * the controller. Thread-safe; the methods that copy block, and fail with an {@link MlogException}.
 */
public final class GroupSync implements LinkTask {
    private static final int ALL = Integer.MAX_VALUE;
    private static final int GROUPS_PER_COMPARISON = 128;

    /** How long a round is repeated while a coordinator loads or a transaction ends. */
    private static final long PATIENCE_MS = 2_000;

    private static final long COMPARISON_PATIENCE_MS = 10_000;

    /** {@code Retry} is not used, because this delay grows linearly with the number of failures. */
    private static final long RETRY_MS = 50;

    private final FeatureContext context;
    private final LocalCoordinators local;
    private final Sources sources;
    private final LinkProgress progress;
    private final Map<String, OffsetHistory> histories = new ConcurrentHashMap<>();
    private final Map<String, List<String>> missing = new ConcurrentHashMap<>();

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
                    // If this round fails, an earlier result must not pass for the present one.
                    missing.remove(link.name());
                    GroupRound round = round(link);
                    round.copy("", ALL, Mode.COPY, _ -> {});
                    missing.put(link.name(), round.missing());
                    requireComplete(round.failures(), "were not copied");
                    if (!round.seesAllGroups()) {
                        throw new MlogException(ErrorCode.POLICY_VIOLATION, SourceGroups.HIDDEN);
                    }
                    return true;
                });
    }

    /** Sentences about the offsets that a cutover could not copy, mostly from the last round. */
    public List<String> missing(Link link) {
        List<String> last = missing.get(link.name());
        return last != null
                ? last
                : finalOffsets(link, List.of(), Mode.OBSERVE).advance().missing();
    }

    /** Copies the offsets while the source still accepts writes to the topics of a cutover. */
    public FinalOffsets beforeFence(Link link, Collection<String> topics) {
        return finalOffsets(link, topics, Mode.COPY);
    }

    /** Copies the offsets once the records of these topics are complete here. */
    public FinalOffsets afterFence(Link link, Collection<String> topics) {
        return finalOffsets(link, topics, Mode.COPY_SETTLED);
    }

    /** Adds what a cutover of these topics would report about groups. Commits no offset. */
    public void plan(
            Link link,
            Collection<String> topics,
            Consumer<String> lacking,
            Consumer<String> warnings) {
        FinalOffsets offsets = finalOffsets(link, topics, Mode.OBSERVE);
        try {
            retrying(PATIENCE_MS, offsets::advance).missing().forEach(lacking);
        } catch (MlogException e) {
            warnings.accept("the groups were not checked: " + e.reason());
        }
        offsets.notes(link.name()).forEach(warnings);
    }

    private FinalOffsets finalOffsets(Link link, Collection<String> topics, Mode mode) {
        return new FinalOffsets(() -> round(link), topics, mode);
    }

    /** Throws if {@link #copyBack} would fail now. Sets no offset. */
    public void checkCopyBack(Link link, Collection<String> topics) {
        returning(link, topics, offsets -> offsets.check(new SourceGroups(sources.of(link))));
    }

    /** Sets the local offsets on the source, which must have all records of these topics. */
    public void copyBack(Link link, Collection<String> topics) {
        // Groups that keep running here may never be without an open transaction all at once.
        Set<String> done = new HashSet<>();
        returning(link, topics, offsets -> offsets.copy(done));
    }

    private void returning(Link link, Collection<String> topics, Consumer<ReturningOffsets> pass) {
        retrying(
                PATIENCE_MS,
                () -> {
                    // A group may have moved since the last round.
                    round(link).copy("", ALL, Mode.OBSERVE, _ -> {});
                    GroupRound round = round(link);
                    pass.accept(new ReturningOffsets(round, link, Set.copyOf(topics)));
                    requireComplete(round.failures(), "cannot be returned");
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
                    GroupRound round = round(link);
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
                                                result.differing()
                                                        .filter(each ->
                                                                topics.test(each.name().topic()))
                                                        .toList();
                                        List<Partition> unexpected =
                                                differing.stream()
                                                        .filter(each ->
                                                                !round.belongsHere(result, each))
                                                        .toList();
                                        if (!unexpected.isEmpty()) {
                                            differences.add(round.describe(result, unexpected));
                                        } else if (!differing.isEmpty()) {
                                            notes.add(round.describe(result, differing));
                                        }
                                    });
                    requireComplete(
                            round.failures().stream().filter(e -> e.code().retriable()).toList(),
                            "were not copied");
                    round.failures()
                            .forEach(e ->
                                    differences.add(
                                            "Offsets cannot be compared, because %s."
                                                    .formatted(e.reason())));
                    if (first.isEmpty() && !round.seesAllGroups()) {
                        differences.add(
                                "Offsets cannot be compared, because %s."
                                        .formatted(SourceGroups.HIDDEN));
                    }
                    round.unstartedShareGroups().forEach(notes::add);
                    return new Comparison(compared.size(), differences, notes, next);
                });
    }

    /** Releases the state of the links that this broker no longer synchronizes. Does not block. */
    public void prune() {
        Set<String> links = context.log().image().links().byName().keySet();
        missing.keySet().retainAll(links);
        histories.forEach((link, history) -> {
            if ((!links.contains(link) || history.term != term())
                    && histories.remove(link, history)) {
                history.close();
            }
        });
    }

    private long term() {
        return context.quorum().quorumLeadership().term();
    }

    private GroupRound round(Link link) {

        prune();
        return new GroupRound(
                local,
                new SourceBrokers(sources.of(link)),
                link,
                progress,
                histories.computeIfAbsent(
                        link.name(), _ -> new OffsetHistory(context.memory(), term())));
    }

    private static void requireComplete(List<MlogException> failures, String outcome) {
        if (!failures.isEmpty()) {
            MlogException first = failures.getFirst();
            throw new MlogException(
                    first.code(),
                    "the offsets of %s %s: %s"
                            .formatted(
                                    Plural.of(failures.size(), "group"), outcome, first.reason()));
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
