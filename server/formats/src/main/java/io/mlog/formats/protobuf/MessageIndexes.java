package io.mlog.formats.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The path from a file to one of its messages, which precedes a payload: a count and that many
 * indexes, as zigzag varints. A count of zero stands for the first message.
 *
 * <p>Clients disagree about nested messages. Python and Go count the entry types of map fields, as
 * the descriptor does, and JavaScript does not. If the two readings name different messages, the
 * first one that the payload is valid for applies.
 */
final class MessageIndexes {
    /** The file, or a message. */
    private record Node(@Nullable MessageType type, List<Node> nested, List<Node> withoutEntries) {}

    private final Node file;
    private final List<MessageType> messages;
    private final String packagePrefix;

    MessageIndexes(FileDescriptor descriptor, MessageTypes types) {
        file = node(null, descriptor.getMessageTypes(), types);
        messages =
                MessageTypes.declaredIn(descriptor).stream()
                        .map(types::of)
                        .filter(m -> !isEntry(m))
                        .toList();
        packagePrefix = descriptor.getPackage().isEmpty() ? "" : descriptor.getPackage() + ".";
    }

    private static Node node(
            @Nullable MessageType type, List<Descriptor> nested, MessageTypes types) {
        List<Node> all =
                nested.stream().map(m -> node(types.of(m), m.getNestedTypes(), types)).toList();
        return new Node(type, all, all.stream().filter(node -> !isEntry(node.type())).toList());
    }

    private static boolean isEntry(@Nullable MessageType type) {
        return type != null && type.descriptor.toProto().getOptions().getMapEntry();
    }

    /** The messages that a record can have, which excludes map entries. */
    List<MessageType> messages() {
        return messages;
    }

    /** Reads the indexes, and moves the position of their buffer after them. */
    MessageType read(ByteBuffer indexes, ByteBuffer payload) {
        WireInput in = new WireInput(indexes);
        int count = next(in);
        if (count > Limits.DEPTH) {
            throw WireInput.malformed("the record has " + count + " message indexes");
        }
        Node counted = file;
        Node skipped = file;
        for (int i = 0; i < Math.max(1, count); i++) {
            int index = count == 0 ? 0 : next(in);
            counted = counted == null ? null : child(counted.nested(), index);
            skipped = skipped == null ? null : child(skipped.withoutEntries(), index);
            if (counted == null && skipped == null) {
                throw WireInput.malformed("the schema has no message with the index " + index);
            }
        }
        indexes.position(in.position);
        return choose(
                counted == null ? null : counted.type(),
                skipped == null ? null : skipped.type(),
                payload);
    }

    private static int next(WireInput in) {
        long value = in.hasMore() ? CodedInputStream.decodeZigZag64(in.varint()) : -1;
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw WireInput.malformed("the message indexes are missing or invalid");
        }
        return (int) value;
    }

    private static @Nullable Node child(List<Node> nodes, int index) {
        Node child = index < nodes.size() ? nodes.get(index) : null;
        return child == null || isEntry(child.type()) ? null : child;
    }

    private static MessageType choose(
            @Nullable MessageType counted, @Nullable MessageType skipped, ByteBuffer payload) {
        if (counted == null) {
            return Objects.requireNonNull(skipped);
        }
        if (skipped == null || skipped.equals(counted) || isValid(counted, payload)) {
            return counted;
        }
        return isValid(skipped, payload) ? skipped : counted;
    }

    private static boolean isValid(MessageType type, ByteBuffer payload) {
        try {
            PayloadValidator.requireValid(type, payload);
            return true;
        } catch (InvalidValueException e) {
            return false;
        }
    }

    /** Finds a message by its full name, its name in the package or an unambiguous simple name. */
    MessageType named(Optional<String> wanted) {
        if (messages.isEmpty()) {
            throw WireInput.malformed("the schema declares no message");
        }
        if (wanted.isEmpty()) {
            return messages.getFirst();
        }
        String name = wanted.get().replaceFirst("^\\.", "");
        for (String fullName : List.of(name, packagePrefix + name)) {
            for (MessageType type : messages) {
                if (type.fullName().equals(fullName)) {
                    return type;
                }
            }
        }
        List<MessageType> matches =
                messages.stream().filter(m -> m.descriptor.getName().equals(name)).toList();
        if (matches.size() == 1) {
            return matches.getFirst();
        }
        List<String> names =
                (matches.isEmpty() ? messages : matches)
                        .stream().limit(10).map(MessageType::fullName).toList();
        throw WireInput.malformed(
                "the schema has %s message named '%s'; use a name such as %s"
                        .formatted(
                                matches.isEmpty() ? "no" : "more than one",
                                name,
                                String.join(", ", names)));
    }

    static void write(MessageType type, WireOutput out) {
        Deque<Integer> path = new ArrayDeque<>();
        for (Descriptor step = type.descriptor; step != null; step = step.getContainingType()) {
            path.addFirst(step.getIndex());
        }
        if (path.size() == 1 && path.getFirst() == 0) {
            path.clear();
        }
        out.varint(2L * path.size());
        path.forEach(index -> out.varint(2L * index));
    }
}
