package io.mlog.links.cutover;

import static java.util.Objects.requireNonNull;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.features.FeatureContext;
import io.mlog.links.setup.TopicFilter;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AcceptMissingOffsets;
import io.mlog.protocol.SwitchLink.Action;
import io.mlog.protocol.SwitchLink.Kind;
import io.mlog.protocol.SwitchLink.Request;
import io.mlog.protocol.SwitchLink.Response;
import io.mlog.services.runtime.Workers;
import io.mlog.services.security.Caller;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Serves SwitchLink on the controller, and runs at most one {@link SwitchJob} for each link.
 * Thread-safe; the monitor guards the jobs.
 */
public final class Switches implements AutoCloseable {
    /** A job and its abort for each link. */
    private static final int THREADS = 2 * MetadataLimits.LINKS;

    private final FeatureContext context;
    private final Map<Kind, Switch> kinds;
    private final Executor threads;

    /** The last job of each link, which stays for its result. */
    private final Map<String, SwitchJob> jobs = new HashMap<>();

    private boolean closed;

    public Switches(FeatureContext context, Map<Kind, Switch> kinds) {
        this.context = context;
        this.kinds = Map.copyOf(kinds);
        this.threads =
                context.workers()
                        .limitedByCallers("mlog-link-switch-", THREADS, Workers.OnFailure.LOG);
    }

    /** Blocks only for a plan. */
    public Response serve(Request request, Caller user) {
        return serve(request, false, user);
    }

    /** The same for a cutover that continues without the offsets of some groups. */
    public AcceptMissingOffsets.Response serve(AcceptMissingOffsets.Request request, Caller user) {
        return AcceptMissingOffsets.Response.of(serve(request.cutover(), true, user));
    }

    private Response serve(Request request, boolean acceptsMissingOffsets, Caller user) {
        if (request.timeoutMs().orElse(1) <= 0) {
            throw invalid(
                    "timeoutMs is %s, but must be positive"
                            .formatted(request.timeoutMs().getAsLong()));
        }
        Link link = context.log().image().links().existing(request.name());
        Switch work = requireNonNull(kinds.get(request.kind()));
        return switch (request.action()) {
            case PLAN ->
                    work.plan(
                            link,
                            withoutVendors(link, request, matching(link, request.topics())),
                            request,
                            acceptsMissingOffsets,
                            user);
            case START ->
                    start(
                            request.with(
                                    Action.START,
                                    withoutVendors(link, request, named(link, request.topics()))),
                            work,
                            acceptsMissingOffsets,
                            user);
            case ABORT ->
                    start(
                            request.with(Action.ABORT, matching(link, request.topics())),
                            work,
                            false,
                            user);

            case POLL -> poll(request);
        };
    }

    /** A link of an earlier release may follow a vendor's topics, which a fence would break. */
    private static List<String> withoutVendors(Link link, Request request, List<String> topics) {
        Predicate<String> unnamed =
                TopicFilter.unnamedVendorTopics(link.include())
                        .and(TopicFilter.unnamedVendorTopics(request.topics()));
        return request.kind() == Kind.CUTOVER
                ? topics.stream().filter(unnamed.negate()).toList()
                : topics;
    }

    private synchronized Response start(
            Request request, Switch work, boolean acceptsMissingOffsets, Caller user) {
        requireOpen();
        jobs.values()
                .removeIf(job ->
                        !job.isRunning()
                                && context.log()
                                        .image()
                                        .links()
                                        .link(job.request().name())
                                        .isEmpty());
        SwitchJob job = new SwitchJob(context, request, user);
        Optional<SwitchJob> previous = running(request.name());
        if (previous.isPresent()) {
            SwitchJob other = previous.get();
            if (!other.isOfThisTerm()) {
                throw new MlogException(
                        ErrorCode.NOT_READY,
                        "the interrupted %s is still ending: repeat the command"
                                .formatted(other.request().kind()));
            }
            if (covers(other, request)
                    && other.isAbort() == job.isAbort()
                    && other.request().noFence() == request.noFence()) {
                if (acceptsMissingOffsets) {
                    other.acceptMissingOffsets();
                }
                return other.poll();
            }
            if (!replaces(request, other.request())) {
                throw invalid(
                        "link %s is busy with the %s of %s: wait until that has ended"
                                .formatted(
                                        request.name(),
                                        other.request().kind(),
                                        MovingTopic.listed(other.topics())));
            }
            other.cancel("an operator has aborted it");
        }
        if (acceptsMissingOffsets) {
            job.acceptMissingOffsets();
        }
        jobs.put(request.name(), job);
        threads.execute(() -> {
            previous.ifPresent(SwitchJob::awaitEnd);
            job.run(work);
        });
        return job.poll();
    }

    /** An abort ends its own kind of switch. A failover cannot be undone. */
    private static boolean replaces(Request next, Request running) {
        return next.action() == Action.ABORT
                && running.action() == Action.START
                && next.kind() == running.kind()
                && next.kind() != Kind.FAILOVER
                && Set.copyOf(next.topics()).containsAll(running.topics());
    }

    /** The command that started an aborted job sees the abort, so that it does not start again. */
    private synchronized Response poll(Request request) {
        requireOpen();
        SwitchJob job = jobs.get(request.name());
        return job != null && job.isOfThisTerm() && covers(job, request)
                ? job.poll()
                : Response.plan(
                        "this controller has not started the " + request.kind(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of());
    }

    private static boolean covers(SwitchJob job, Request request) {
        return job.request().kind() == request.kind()
                && Set.copyOf(job.topics()).containsAll(request.topics());
    }

    /** The link's job, unless it has ended. */
    public synchronized Optional<SwitchJob> running(String link) {
        return Optional.ofNullable(jobs.get(link)).filter(SwitchJob::isRunning);
    }

    private List<String> named(Link link, List<String> names) {
        MetadataImage image = context.log().image();
        return MovingTopic.names(
                names.isEmpty()
                        ? MovingTopic.all(image, link)
                        : MovingTopic.named(image, link, names));
    }

    /** Every pattern must match, because a typing error would otherwise leave a topic behind. */
    private List<String> matching(Link link, List<String> patterns) {
        List<String> all = named(link, List.of());
        if (all.isEmpty()) {
            throw invalid(
                    "link %s has no topics: check it with 'mlog link describe %s'"
                            .formatted(link.name(), link.name()));
        }
        Set<String> selected = new TreeSet<>();
        for (String pattern : patterns) {
            List<String> matches =
                    all.stream().filter(TopicFilter.among(all, List.of(pattern))).toList();
            if (matches.isEmpty()) {
                throw invalid(
                        "the regular expression '%s' matches no topic of link %s, which has %s"
                                .formatted(pattern, link.name(), MovingTopic.listed(all)));
            }
            selected.addAll(matches);
        }
        return patterns.isEmpty() ? all : List.copyOf(selected);
    }

    private static MlogException invalid(String message) {
        return new MlogException(ErrorCode.INVALID_REQUEST, message);
    }

    private void requireOpen() {
        if (closed) {
            throw new MlogException(ErrorCode.NOT_READY, "the broker is stopping");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        jobs.values().forEach(job -> job.cancel("the broker is stopping"));
    }
}
