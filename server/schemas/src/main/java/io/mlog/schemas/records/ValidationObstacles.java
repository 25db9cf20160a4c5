package io.mlog.schemas.records;

import io.mlog.model.Principals;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.Version;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Searches a topic's schemas for one whose records {@code schema.validation=full} would all reject.
 * It parses one schema in each step, newest first. Owned by the registry's thread; one use.
 */
public final class ValidationObstacles {
    private static final int MAX_VERSIONS = 100;

    /** The config change waits for the search, and must not time out. */
    private static final long MAX_SEARCH_MS = 5000;

    private final Catalog catalog;
    private final Queue<Version> versions = new ArrayDeque<>();
    private final long untilMs;

    private ValidationObstacles(Catalog catalog, String topic) {
        this.catalog = catalog;
        this.untilMs = catalog.worker().nowMs() + MAX_SEARCH_MS;
        catalog.state()
                .subjects()
                .filter(Validator.subjectsOf(catalog.subjectTopics().apply(topic), catalog.state()))
                .flatMap(subject -> catalog.state().versions(subject, false).stream())
                .sorted(Comparator.comparingInt(version -> -version.schema().id()))
                .limit(MAX_VERSIONS)
                .forEach(versions::add);
    }

    /** Names the first such version and its obstacle. Any thread. */
    public static CompletableFuture<Optional<String>> find(Catalog catalog, String topic) {
        return catalog.worker()
                .submit(catalog::caughtUp)
                .thenApplyAsync(
                        _ -> new ValidationObstacles(catalog, topic), catalog.worker().thread())
                .thenCompose(search ->
                        catalog.worker().turns().inSteps(Principals.NODE, topic, search::step));
    }

    /** Empty if the search continues. */
    private Optional<Optional<String>> step() {
        Version version = versions.poll();
        if (version == null) {
            return Optional.of(Optional.empty());
        }
        Optional<String> found =
                catalog.state()
                        .version(version.subject(), version.number())
                        .flatMap(this::obstacle)
                        .map(reason -> version + " cannot be validated: " + reason);
        return found.isPresent() || catalog.worker().nowMs() > untilMs
                ? Optional.of(found)
                : Optional.empty();
    }

    private Optional<String> obstacle(Version version) {
        try {
            return catalog.parsed().of(version.schema()).validationObstacle();
        } catch (RegistryException failure) {
            if (failure.code().status() >= 500) {
                throw failure;
            }
            return Optional.of(failure.getMessage());
        }
    }
}
