package io.mlog.links.feature;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.links.LinkTask;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.services.cluster.FindingReport;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controller's {@link LinkTask tasks} in rounds, and reports their failures. A link has at
 * most one round at a time, so an unreachable source delays only its own link. Thread-safe.
 */
final class SyncRounds {
    private static final Logger LOG = LoggerFactory.getLogger(SyncRounds.class);

    private final Supplier<LinksImage> links;
    private final BooleanSupplier controller;
    private final Executor executor;
    private final List<LinkTask> tasks;
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    SyncRounds(
            Supplier<LinksImage> links,
            BooleanSupplier controller,
            Executor executor,
            List<LinkTask> tasks) {
        this.links = links;
        this.controller = controller;
        this.executor = executor;
        this.tasks = List.copyOf(tasks);
    }

    /** Starts a round for each link that has none running. Does not block. */
    void start() {
        Set<String> names = controller.getAsBoolean() ? links.get().byName().keySet() : Set.of();
        failures.keySet().retainAll(names);
        for (String name : names) {
            if (running.add(name)) {
                executor.execute(() -> {
                    try {
                        round(name);
                    } finally {
                        running.remove(name);
                    }
                });
            }
        }
    }

    private void round(String name) {
        Set<String> errors = new LinkedHashSet<>();
        for (LinkTask task : tasks) {
            Link link = links.get().byName().get(name);
            if (link == null || !controller.getAsBoolean()) {
                return;
            }
            try {
                if (!link.paused() || task.runsWhilePaused()) {
                    task.run(link);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (Exception e) {
                Throwable cause = MlogException.causeOf(e);
                String error =
                        cause instanceof MlogException
                                ? String.valueOf(cause.getMessage())
                                : cause.toString();
                if (errors.add(error) && failures.putIfAbsent(name, error) == null) {
                    LOG.warn(
                            "link {} cannot synchronize: {}",
                            name,
                            error,
                            cause instanceof MlogException ? null : cause);
                }
            }
        }
        if (errors.isEmpty()) {
            failures.remove(name);
        } else {
            failures.put(name, String.join("; ", errors));
        }
    }

    /** Why the link's last round failed. */
    Optional<String> failure(String link) {
        return Optional.ofNullable(failures.get(link));
    }

    void report(FindingReport report) {
        if (!controller.getAsBoolean()) {
            return;
        }
        tasks.forEach(task -> task.report(report));
        // Clients show one finding for each cause and subject, so one finding names all links.
        List<String> sentences = new ArrayList<>();
        for (Link link : links.get().all()) {
            failure(link.name())
                    .ifPresent(error ->
                            sentences.add(
                                    "Link %s cannot synchronize with its source: %s."
                                            .formatted(link.name(), error)));
        }
        if (!sentences.isEmpty()) {
            report.cluster(
                    FindingReport.Level.WARNING,
                    FindingCause.LINK_SYNC_FAILED,
                    String.join(" ", sentences));
        }
    }
}
