package io.mlog.console.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.client.Schemas;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.services.text.ClosestName;
import io.mlog.services.text.JsonText;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Typed requests of the registry's REST API. Thread-safe. Every method blocks, and throws {@link
 * MlogException} with the registry's message; the code is RESOURCE_NOT_FOUND for an unknown
 * subject, version or ID.
 */
public final class Registry {
    private static final int PAGE = 100;
    private static final int MAX_TYPING_ERRORS = 2;
    private static final int MAX_COMPARED_CHARS = 300;

    private final Schemas schemas;

    /** Uses the connections of a client. */
    public Registry(Schemas schemas) {
        this.schemas = schemas;
    }

    /** A version that uses a schema. */
    public record Use(String subject, int version) {}

    /**
     * A compatibility level, and whether it is set for the subject itself.
     *
     * @param source {@code subject}, {@code context} or {@code global}
     */
    public record Level(String name, boolean own, String source) {}

    // The parts of responses that this class reads, with the field names of the REST API.
    private record Sample(@Nullable String sample) {}

    private record Registered(int id) {}

    private record Verdict(boolean is_compatible, @Nullable List<String> messages) {}

    private record Config(String compatibilityLevel, String compatibilitySource) {}

    private record Mode(String mode) {}

    /** Throws unless the broker has a registry that is enabled. */
    public void requireEnabled() {
        get("/schemas/types").checked();
    }

    /** The subjects that the user may see, sorted. */
    public List<String> subjects() {
        return get("/subjects").listOf(String.class).stream().sorted().toList();
    }

    /** Passes the latest version of each subject with this prefix to {@code action}. */
    public void forEachLatest(String prefix, Consumer<SubjectVersion> action) {
        String uri =
                "/schemas?latestOnly=true"
                        + (prefix.isEmpty() ? "" : "&subjectPrefix=" + encoded(prefix));
        forEach(uri, each -> action.accept(each.toVersion()));
    }

    /**
     * Passes every version with its indented text to {@code action}, and whether it has metadata or
     * rules.
     */
    public void forEachVersion(BiConsumer<SubjectVersion, Boolean> action) {
        forEach(
                "/schemas?format=pretty",
                each -> action.accept(each.toVersion(), each.hasMetadataOrRules()));
    }

    private void forEach(String uri, Consumer<SchemaResponse> action) {
        int offset = 0;
        int limit = PAGE;
        while (true) {
            Reply reply = get(uri + "&offset=" + offset + "&limit=" + limit);
            if (reply.is(Reply.TOO_LARGE) && limit > 1) {
                // A page contains the schemas' texts, and the broker limits its size.
                limit /= 2;
                continue;
            }
            List<SchemaResponse> page = reply.listOf(SchemaResponse.class);
            page.forEach(action);
            if (page.size() < limit) {
                return;
            }
            offset += limit;
        }
    }

    /** The latest version with its stored text; empty if the subject has no versions. */
    public Optional<SubjectVersion> latest(String subject) {
        Reply reply = get(path(subject) + "/versions/latest");
        return reply.is(Reply.NO_SUBJECT, Reply.NO_VERSION)
                ? Optional.empty()
                : Optional.of(SubjectVersion.parse(reply.checked().body()));
    }

    /** The version numbers of a subject, in ascending order. */
    public List<Integer> versions(String subject) {
        return about(subject, get(path(subject) + "/versions")).listOf(Integer.class);
    }

    /** A version with its indented text. */
    public SubjectVersion version(String subject, NumberOrLatest version) {
        return SubjectVersion.parse(
                about(subject, get(path(subject) + "/versions/" + version + "?format=pretty"))
                        .body());
    }

    /** A schema with its indented text. */
    public Schema schema(int id) {
        return get("/schemas/ids/" + id + "?format=pretty").as(SchemaResponse.class).toSchema();
    }

    /** A value of a schema as JSON; empty if the broker finds none, or is too old to build one. */
    public Optional<String> sample(int id, String subject, Optional<String> message) {
        Reply reply =
                get(
                        "/schemas/ids/"
                                + id
                                + "/sample?subject="
                                + encoded(subject)
                                + message.map(name -> "&message=" + encoded(name)).orElse(""));
        return reply.is(Reply.NO_ROUTE)
                ? Optional.empty()
                : Optional.ofNullable(reply.as(Sample.class).sample());
    }

    /** The versions that use a schema. */
    public List<Use> uses(int id) {
        return get("/schemas/ids/" + id + "/versions").listOf(Use.class);
    }

    /** The version of a subject that has this schema. */
    public Optional<SubjectVersion> find(String subject, Schema schema, boolean normalize) {
        Reply reply = call("POST", path(subject) + normalized(normalize), JsonText.of(schema));
        return reply.is(Reply.NO_SUBJECT, Reply.NO_SCHEMA)
                ? Optional.empty()
                : Optional.of(SubjectVersion.parse(reply.checked().body()));
    }

    /** Registers a schema, and returns its ID. */
    public int register(String subject, Schema schema, boolean normalize) {
        return call(
                        "POST",
                        path(subject) + "/versions" + normalized(normalize),
                        JsonText.of(schema))
                .as(Registered.class)
                .id();
    }

    /**
     * The reasons why a schema is not compatible; empty if it is.
     *
     * @param version empty for all versions that the subject's level requires
     */
    public List<String> incompatibilities(
            String subject, Optional<NumberOrLatest> version, Schema schema) {
        String uri =
                "/compatibility%s/versions%s?verbose=true"
                        .formatted(path(subject), version.map(one -> "/" + one).orElse(""));
        Verdict verdict = about(subject, call("POST", uri, JsonText.of(schema))).as(Verdict.class);
        if (verdict.is_compatible()) {
            return List.of();
        }
        return verdict.messages() == null || verdict.messages().isEmpty()
                ? List.of("The registry gave no reason.")
                : verdict.messages();
    }

    /**
     * Deletes a subject, and returns the deleted versions.
     *
     * @param permanent whether to follow the soft delete, which may have happened before, with a
     *     hard delete
     */
    public List<Integer> delete(String subject, boolean permanent) {
        Reply reply = call("DELETE", path(subject), "");
        if (permanent) {
            if (!reply.is(Reply.SUBJECT_ALREADY_DELETED)) {
                about(subject, reply);
            }
            reply = call("DELETE", path(subject) + "?permanent=true", "");
        }
        return about(subject, reply).listOf(Integer.class);
    }

    /** Gives up the schemas that the registry has lost. */
    public void acceptLoss() {
        call("DELETE", "/schemas/lost", "").checked();
    }

    /** Deletes one version in the same way, and returns its number. */
    public int delete(String subject, NumberOrLatest version, boolean permanent) {
        String versions = path(subject) + "/versions/";
        Reply soft = call("DELETE", versions + version, "");
        if (!permanent) {
            return about(subject, soft).as(Integer.class);
        }
        // After the soft delete, "latest" means another version.
        int number =
                soft.is(Reply.VERSION_ALREADY_DELETED) && version.number().isPresent()
                        ? version.number().getAsInt()
                        : about(subject, soft).as(Integer.class);
        return about(subject, call("DELETE", versions + number + "?permanent=true", ""))
                .as(Integer.class);
    }

    /** The level that applies to a subject, or the global level. */
    public Level level(Optional<String> subject) {
        Config config =
                get(configPath(subject) + "?defaultToGlobal=true&verbose=true").as(Config.class);
        String source = config.compatibilitySource();
        return new Level(config.compatibilityLevel(), source.equals("subject"), source);
    }

    /** Sets the level of a subject, or the global level. */
    public void setLevel(Optional<String> subject, String level) {
        call("PUT", configPath(subject), JsonText.of(Map.of("compatibility", level))).checked();
    }

    /** Removes the configuration of a subject, or the global one, if there is any. */
    public void resetLevel(Optional<String> subject) {
        Reply reply = call("DELETE", configPath(subject), "");
        if (!reply.is(Reply.NO_OWN_LEVEL, Reply.NO_SUBJECT)) {
            reply.checked();
        }
    }

    /** Removes a subject's level, and keeps the other fields of its configuration. */
    public void resetOnlyLevel(String subject) {
        Map<?, ?> own = new HashMap<>(config(subject));
        resetLevel(Optional.of(subject));
        own.remove("compatibilityLevel");
        Map<?, ?> inherited = config(subject);
        own.entrySet()
                .removeIf(field -> Objects.equals(field.getValue(), inherited.get(field.getKey())));
        if (!own.isEmpty()) {
            call("PUT", configPath(Optional.of(subject)), JsonText.of(own)).checked();
        }
    }

    /** Whether the subject has the compatibility policy LENIENT. */
    public boolean isLenient(String subject) {
        return config(subject).get("compatibilityPolicy") instanceof String policy
                && policy.equalsIgnoreCase("LENIENT");
    }

    private Map<?, ?> config(String subject) {
        return get(configPath(Optional.of(subject)) + "?defaultToGlobal=true").fields();
    }

    /** The mode that applies to a subject, or the global mode. */
    public String mode(Optional<String> subject) {
        return get("/mode"
                        + subject.map(name -> "/" + segment(name)).orElse("")
                        + "?defaultToGlobal=true")
                .as(Mode.class)
                .mode();
    }

    /** A question such as {@code ; did you mean 'orders-value'?}, or nothing. */
    public String suggestion(String typed) {
        List<String> subjects = new ArrayList<>(subjects());
        subjects.removeIf(name -> name.equals(typed) || name.length() > MAX_COMPARED_CHARS);
        int errors = Math.min(MAX_TYPING_ERRORS, typed.length() / 3);
        return subjects.stream()
                .filter(name -> name.equalsIgnoreCase(typed))
                .findFirst()
                .or(() -> ClosestName.among(subjects, typed + "-value", errors))
                .or(() -> ClosestName.among(subjects, typed, errors))
                .map(name -> "; did you mean '" + name + "'?")
                .orElse("");
    }

    /** The result of a request about a subject, with a better message if the subject is unknown. */
    private Reply about(String subject, Reply reply) {
        if (reply.is(Reply.NO_SUBJECT)) {
            throw new MlogException(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "subject '" + subject + "' does not exist" + suggestion(subject));
        }
        return reply.checked();
    }

    private Reply get(String uri) {
        return call("GET", uri, "");
    }

    private Reply call(String method, String uri, String body) {
        CallSchemaRegistry.Response response = schemas.call(method, uri, body);
        return new Reply(response.status(), response.body());
    }

    private static String normalized(boolean normalize) {
        return normalize ? "?normalize=true" : "";
    }

    private static String path(String subject) {
        return "/subjects/" + segment(subject);
    }

    private static String configPath(Optional<String> subject) {
        return "/config" + subject.map(name -> "/" + segment(name)).orElse("");
    }

    /** An empty segment would name another route, such as that of the global level. */
    private static String segment(String subject) {
        if (subject.isEmpty()) {
            throw new MlogException(ErrorCode.INVALID_REQUEST, "the subject name is empty");
        }
        return encoded(subject);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
}
