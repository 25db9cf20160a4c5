package io.mlog.schemas.api;

import io.mlog.schemas.state.LogKey;
import io.mlog.schemas.state.ParsedSchemas;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.Subject;
import io.mlog.schemas.state.Version;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** One request with everything that deciding it needs. */
record Scope(
        ApiRequest request,
        String principal,
        Routes.Cluster cluster,
        RegistryState state,
        ToIntFunction<String> highestReserved,
        Map<String, Integer> lostIds,
        Predicate<String> topics,
        Predicate<String> fullyValidated,
        ParsedSchemas parsed,
        Permissions permissions,
        Capacity capacity,
        LongSupplier elapsedMs,
        Progress progress) {
    private static final long MAX_WORK_MS = 5000;

    /** The subject in that segment of the path, or the one for which it is an alias. */
    Subject subject(int segment) {
        Subject named = request.subject(segment);
        String alias =
                new EffectiveSettings(state, named)
                        .own(LogKey.Type.CONFIG)
                        .path("alias")
                        .asText("");
        Subject target = Subject.parse(alias, named.context());
        return target.isWholeContext() ? named : ApiRequest.checked(target);
    }

    /** Includes the IDs of schemas that the topic has lost. */
    int highestId(String context) {
        return Math.max(state.highestId(context), highestReserved.applyAsInt(context));
    }

    EffectiveSettings settingsOf(Subject subject) {
        return new EffectiveSettings(state, subject);
    }

    /** The oldest first; throws if there are none. */
    List<Version> versions(Subject subject, boolean withDeleted) {
        List<Version> versions = state.versions(subject, withDeleted);
        if (versions.isEmpty()) {
            throw noSubject(subject);
        }
        return versions;
    }

    Version version(Subject subject, int number, boolean withDeleted) {
        if (number == ApiRequest.LATEST) {
            requireAllVersions(subject);
        }
        Version latest = state.latest(subject, withDeleted).orElseThrow(() -> noSubject(subject));
        return number == ApiRequest.LATEST
                ? latest
                : state.version(subject, number)
                        .filter(each -> withDeleted || !each.deleted())
                        .orElseThrow(() ->
                                new RegistryException(
                                        Code.NO_VERSION,
                                        "Version %d not found in subject '%s'; its latest version is %d."
                                                .formatted(number, subject, latest.number())));
    }

    /** Some clients look for these words. */
    private static RegistryException noSubject(Subject subject) {
        return new RegistryException(Code.NO_SUBJECT, "Subject '%s' not found.".formatted(subject));
    }

    /** A partial index may lack the subject's latest version. */
    void requireAllVersions(Subject subject) {
        if (state.lacksVersionsOf(subject)) {
            throw state.partialError();
        }
    }

    /** Precedes a costly step whose result is remembered. It may end the request's turn. */
    void beforeStep() {
        requireTimeLeft();
        progress.beforeStep(elapsedMs.getAsLong());
    }

    /**
     * Ends a request that has to parse or compare too many versions, so that others get their turn.
     */
    void requireTimeLeft() {
        if (progress.earlierMs() + elapsedMs.getAsLong() > MAX_WORK_MS) {
            throw new RegistryException(
                    Code.TOO_SLOW,
                    "reading or comparing schemas took more than %d ms: retry, ask for a shorter list, or delete old versions"
                            .formatted(MAX_WORK_MS));
        }
    }
}
