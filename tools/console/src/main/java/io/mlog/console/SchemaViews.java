package io.mlog.console;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;

import io.mlog.console.registry.LineDiff;
import io.mlog.console.registry.NumberOrLatest;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.console.registry.SubjectVersion;
import io.mlog.console.registry.TopicSubjects;
import io.mlog.console.registry.Unavailable;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The subjects of the schema registry, their versions and the differences between versions. */
final class SchemaViews {
    // A browser is slow with more. The commands print everything.
    private static final int SHOWN_CHARS = 200_000;
    private static final int SHOWN_LINES = 5000;

    private SchemaViews() {}

    record Status(boolean enabled) {}

    /** Makes the check that {@code mlog search --decode} makes before it searches. */
    static Status status(Visit visit) {
        try {
            new Registry(visit.admin().schemas()).requireEnabled();
            return new Status(true);
        } catch (MlogException e) {
            return new Status(!Unavailable.isCauseOf(e));
        }
    }

    /** A schema; {@code cut} if only the beginning of its text is included. */
    record Shown(int id, String type, List<Schema.Reference> references, String text, boolean cut) {
        static Shown of(int id, Schema schema) {
            String text = schema.schema();
            return new Shown(
                    id,
                    schema.schemaType(),
                    schema.references(),
                    text.substring(0, Math.min(text.length(), SHOWN_CHARS)),
                    text.length() > SHOWN_CHARS);
        }
    }

    record Subject(List<Integer> versions, int version, Registry.Level level, Shown schema) {}

    record OfTopic(Optional<SubjectVersion.Summary> key, Optional<SubjectVersion.Summary> value) {}

    record Sample(Optional<String> json) {}

    record Identified(Rows<Registry.Use> uses, Shown schema) {}

    /** The lines of a unified diff; {@code cut} if only its beginning is included. */
    record Diff(List<String> lines, boolean cut) {}

    /** Asks for one subject at a time, so that only one schema's text is in memory. */
    static Rows<SubjectVersion.Summary> list(Visit visit, Query query) {
        Registry registry = registry(visit);
        Rows<Optional<SubjectVersion.Summary>> page =
                Rows.of(
                        registry.subjects().stream().filter(query::likes).toList(),
                        query,
                        Map.of("subject", Comparator.<String>naturalOrder()),
                        subject ->
                                visit.memory()
                                        .briefly(() ->
                                                registry.latest(subject)
                                                        .map(SubjectVersion::summary)));
        return page.with(page.rows().stream().flatMap(Optional::stream).toList());
    }

    static Subject subject(Visit visit, Query query) {
        Registry registry = registry(visit);
        String subject = query.text("subject");
        SubjectVersion shown = registry.version(subject, query.numberOrLatest("version"));
        return new Subject(
                registry.versions(subject),
                shown.version(),
                registry.level(Optional.of(subject)),
                Shown.of(shown.id(), shown.schema()));
    }

    static Identified byId(Visit visit, Query query) {
        Registry registry = registry(visit);
        int id = (int) Query.parse("id", query.text("id"), Integer.MAX_VALUE);
        Shown schema = Shown.of(id, registry.schema(id));
        return new Identified(
                Rows.of(
                        registry.uses(id),
                        query,
                        Map.of(
                                "subject",
                                comparing(Registry.Use::subject),
                                "version",
                                comparingInt(Registry.Use::version)),
                        use -> use),
                schema);
    }

    /** The latest schemas of a topic's keys and values. An unused registry is not started. */
    static OfTopic ofTopic(Visit visit, Query query) {
        String topic = query.text("topic");
        if (!visit.mayHaveSchemas()) {
            return new OfTopic(Optional.empty(), Optional.empty());
        }
        return new OfTopic(
                TopicSubjects.latest(visit.admin(), topic, "-key").map(SubjectVersion::summary),
                TopicSubjects.latest(visit.admin(), topic, "-value").map(SubjectVersion::summary));
    }

    /** A value of the schema that {@link Commands#write} would use; with {@code key}, a key. */
    static Sample sample(Visit visit, Query query) {
        Registry registry = registry(visit);
        String topic = query.text("topic");
        String suffix = query.flag("key") ? "-key" : "-value";
        String subject =
                TopicSubjects.latest(visit.admin(), topic, suffix)
                        .map(SubjectVersion::subject)
                        .orElse(topic + suffix);
        int id =
                query.numberOrLatest("schema")
                        .number()
                        .orElseGet(() -> registry.version(subject, NumberOrLatest.LATEST).id());
        return new Sample(registry.sample(id, subject, query.optional("message")));
    }

    static Diff diff(Visit visit, Query query) {
        Schema from = schema(visit, query, query.numberOrLatest("from"));
        Schema to = schema(visit, query, query.numberOrLatest("version"));
        visit.memory().take(diffBytes(from) + diffBytes(to));
        List<String> lines = new ArrayList<>();
        for (LineDiff.Hunk hunk : to.changesSince(from)) {
            lines.add(hunk.header());
            lines.addAll(hunk.lines());
        }
        return new Diff(lines.stream().limit(SHOWN_LINES).toList(), lines.size() > SHOWN_LINES);
    }

    /** Each line becomes two strings and an entry of a map. */
    private static long diffBytes(Schema schema) {
        return 2L * schema.schema().length() + 160 * schema.schema().lines().count();
    }

    private static Schema schema(Visit visit, Query query, NumberOrLatest version) {
        return registry(visit).version(query.text("subject"), version).schema();
    }

    private static Registry registry(Visit visit) {
        return new Registry(visit.admin().schemas());
    }
}
