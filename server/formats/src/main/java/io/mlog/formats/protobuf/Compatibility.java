package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.BYTES;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.FIXED32;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.FIXED64;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.INT64;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.SINT64;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.mlog.formats.Incompatibility;
import io.mlog.formats.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds what a reader's schema cannot read of a writer's. Messages are matched by name and fields
 * by number. Oneofs are matched by their members, because their names are not part of a record.
 * Imported messages are compared where a field uses them.
 */
final class Compatibility {
    private record Pair(MessageType reader, MessageType writer) {}

    private final boolean readerIsNew;
    private final List<Incompatibility> problems = new ArrayList<>();
    private final Set<Pair> seen = new HashSet<>();
    private final Deque<Pair> pending = new ArrayDeque<>();

    Compatibility(boolean readerIsNew) {
        this.readerIsNew = readerIsNew;
    }

    List<Incompatibility> ofPackages(String reader, String writer) {
        String before = readerIsNew ? writer : reader;
        String after = readerIsNew ? reader : writer;
        report(
                "",
                "The package changed from "
                        + packageName(before)
                        + " to "
                        + packageName(after)
                        + ".",
                before.isEmpty() ? "Remove the package." : "Keep the package `" + before + "`.");
        return List.copyOf(problems);
    }

    private static String packageName(String name) {
        return name.isEmpty() ? "none" : "`" + name + "`";
    }

    List<Incompatibility> ofMessages(List<MessageType> readers, List<MessageType> writers) {
        Map<String, MessageType> byName = new HashMap<>();
        readers.forEach(type -> byName.put(type.fullName(), type));
        for (MessageType writer : writers) {
            MessageType reader = byName.get(writer.fullName());
            var parent = writer.descriptor.getContainingType();
            if (reader != null) {
                enqueue(reader, writer);
            } else if (parent == null || byName.containsKey(parent.getFullName())) {
                missingMessage(name(writer));
            }
        }
        while (!pending.isEmpty() && problems.size() < Limits.PROBLEMS) {
            Pair pair = pending.removeFirst();
            fields(pair.reader(), pair.writer());
            lostMembers(pair.reader(), pair.writer());
            joinedMembers(pair.reader(), pair.writer());
        }
        return List.copyOf(problems);
    }

    private void enqueue(MessageType reader, MessageType writer) {
        Pair pair = new Pair(reader, writer);
        if (seen.add(pair)) {
            pending.add(pair);
        }
    }

    private void missingMessage(String name) {
        report(
                name,
                "The message `" + name + "` was " + (readerIsNew ? "removed." : "added."),
                readerIsNew
                        ? "Keep the message `" + name + "`."
                        : "Declare `" + name + "` in a file of its own, and import that file.");
    }

    private void fields(MessageType reader, MessageType writer) {
        for (Field read : reader.fields()) {
            Field written = writer.field(read.number);
            if (written != null) {
                field(
                        path(readerIsNew ? reader : writer, readerIsNew ? read : written),
                        read,
                        written);
            } else if (read.required) {
                unmatchedRequired(path(reader, read), readerIsNew);
            }
        }
        for (Field written : writer.required()) {
            if (reader.field(written.number) == null) {
                unmatchedRequired(path(writer, written), !readerIsNew);
            }
        }
    }

    private void unmatchedRequired(String path, boolean added) {
        report(
                path,
                "The required field `" + path + "` was " + (added ? "added." : "removed."),
                added ? "Make `" + path + "` optional." : "Keep the field `" + path + "`.");
    }

    private void field(String path, Field read, Field written) {
        Field before = readerIsNew ? written : read;
        Field after = readerIsNew ? read : written;
        boolean numericList = read.isNumeric() && read.repeated != written.repeated;
        if (numericList || !sameEncoding(read, written)) {
            report(
                    path,
                    "The field `%s` (number %s) changed from %s to %s."
                            .formatted(path, read.number, declaration(before), declaration(after)),
                    "Keep it as %s, and add a field with a new number for the new type."
                            .formatted(declaration(before)));
        } else if (read.required && !written.required) {
            report(
                    path,
                    "The field `"
                            + path
                            + (readerIsNew ? "` became required." : "` is no longer required."),
                    "Keep `"
                            + path
                            + "` "
                            + (readerIsNew
                                    ? written.repeated ? "repeated." : "optional."
                                    : "required."));
        }
    }

    private static String declaration(Field field) {
        return "`" + (field.repeated && !field.map ? "repeated " : "") + field.typeName() + "`";
    }

    /** It also schedules the comparison of the fields' message types. */
    private boolean sameEncoding(Field read, Field written) {
        if (family(read.type) != family(written.type)) {
            return false;
        }
        if (read.map || written.map) {
            return isListOfEntries(read)
                    && isListOfEntries(written)
                    && sameEncoding(read.message().at(0), written.message().at(0))
                    && sameEncoding(read.message().at(1), written.message().at(1));
        }
        if (read.isMessage()) {
            if (!read.message().fullName().equals(written.message().fullName())) {
                return false;
            }
            enqueue(read.message(), written.message());
        }
        return true;
    }

    /**
     * A map is encoded as a list of messages with two fields, and the type's name is irrelevant.
     */
    private static boolean isListOfEntries(Field field) {
        List<Field> entry = field.message().fields();
        return field.repeated
                && entry.size() == 2
                && entry.get(1).number == 2
                && entry.stream().noneMatch(f -> f.repeated || f.required || f.oneof != null);
    }

    /** Types with the same result can read each other's values. */
    private static FieldDescriptor.Type family(FieldDescriptor.Type type) {
        return switch (type) {
            case INT32, UINT32, INT64, UINT64, BOOL, ENUM -> INT64;
            case SINT32, SINT64 -> SINT64;
            case FIXED32, SFIXED32 -> FIXED32;
            case FIXED64, SFIXED64 -> FIXED64;
            case STRING, BYTES -> BYTES;
            case FLOAT, DOUBLE, MESSAGE, GROUP -> type;
        };
    }

    /** A reader that lacks a member cannot tell that member from a oneof that is not set. */
    private void lostMembers(MessageType reader, MessageType writer) {
        Set<String> readerNames = new HashSet<>();
        reader.descriptor.getRealOneofs().forEach(oneof -> readerNames.add(oneof.getName()));
        for (OneofDescriptor oneof : writer.descriptor.getRealOneofs()) {
            boolean kept = readerNames.contains(oneof.getName());
            List<FieldDescriptor> lost = new ArrayList<>();
            for (FieldDescriptor member : oneof.getFields()) {
                Field read = reader.field(member.getNumber());
                kept |= read != null && read.oneof != null;
                if (read == null) {
                    lost.add(member);
                }
            }
            if (kept) {
                lost.forEach(member -> lostMember(name(writer) + "." + member.getName(), oneof));
            }
        }
    }

    private void lostMember(String path, OneofDescriptor oneof) {
        report(
                path,
                "The field `%s` was %s the oneof `%s`."
                        .formatted(
                                path, readerIsNew ? "removed from" : "added to", oneof.getName()),
                readerIsNew
                        ? "Keep `" + path + "` in the oneof, and mark it as deprecated."
                        : "Declare `" + path + "` outside the oneof.");
    }

    /** If a writer can set two members of the reader's oneof, the reader loses one of them. */
    private void joinedMembers(MessageType reader, MessageType writer) {
        for (OneofDescriptor oneof : reader.descriptor.getRealOneofs()) {
            Field first = null;
            for (FieldDescriptor member : oneof.getFields()) {
                Field written = writer.field(member.getNumber());
                if (first == null) {
                    first = written;
                } else if (written != null
                        && (first.oneof == null || !first.oneof.equals(written.oneof))) {
                    // The field that was outside any oneof is the one that moved.
                    boolean firstMoved = first.oneof == null && written.oneof != null;
                    joinedMember(
                            path(writer, firstMoved ? first : written),
                            (firstMoved ? written : first).name,
                            oneof);
                    break;
                }
            }
        }
    }

    private void joinedMember(String path, String other, OneofDescriptor oneof) {
        report(
                path,
                (readerIsNew
                                ? "The fields `%s` and `%s` could be set together, but now share the oneof `%s`."
                                : "The fields `%s` and `%s` can now be set together, but shared the oneof `%s`.")
                        .formatted(path, other, oneof.getName()),
                readerIsNew
                        ? "Keep `" + path + "` out of the oneof that contains `" + other + "`."
                        : "Keep `" + path + "` and `" + other + "` in one oneof.");
    }

    private static String path(MessageType owner, Field field) {
        return name(owner) + "." + field.name;
    }

    /** Without the package. */
    private static String name(MessageType type) {
        String prefix = type.descriptor.getFile().getPackage();
        return type.fullName().substring(prefix.isEmpty() ? 0 : prefix.length() + 1);
    }

    private void report(String field, String problem, String fix) {
        if (problems.size() < Limits.PROBLEMS) {
            problems.add(new Incompatibility(field, problem, fix));
        }
    }
}
