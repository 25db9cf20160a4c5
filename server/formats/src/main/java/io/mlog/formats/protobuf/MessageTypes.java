package io.mlog.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds one {@link MessageType} for each descriptor that is needed. Not thread-safe. */
final class MessageTypes {
    private final Map<String, List<FieldDescriptor>> extensions = new HashMap<>();
    private final Map<Descriptor, MessageType> types = new HashMap<>();

    /** A queue instead of recursion, because a chain of types can be thousands long. */
    private final Deque<MessageType> undefined = new ArrayDeque<>();

    /** The extensions that these files declare become fields of the types that they extend. */
    MessageTypes(List<FileDescriptor> files) {
        for (FileDescriptor file : files) {
            file.getExtensions().forEach(this::addExtension);
            declaredIn(file)
                    .forEach(message -> message.getExtensions().forEach(this::addExtension));
        }
    }

    /** All messages of a file, including nested ones. */
    static List<Descriptor> declaredIn(FileDescriptor file) {
        List<Descriptor> messages = new ArrayList<>(file.getMessageTypes());
        for (int i = 0; i < messages.size(); i++) {
            messages.addAll(messages.get(i).getNestedTypes());
        }
        return messages;
    }

    /** By name, because a schema can bring its own copy of descriptor.proto. */
    private void addExtension(FieldDescriptor field) {
        extensions
                .computeIfAbsent(field.getContainingType().getFullName(), name -> new ArrayList<>())
                .add(field);
    }

    MessageType of(Descriptor descriptor) {
        MessageType type = declare(descriptor);
        while (!undefined.isEmpty()) {
            define(undefined.removeFirst());
        }
        return type;
    }

    private MessageType declare(Descriptor descriptor) {
        MessageType type = types.get(descriptor);
        if (type == null) {
            type = new MessageType(descriptor);
            types.put(descriptor, type);
            undefined.add(type);
        }
        return type;
    }

    private void define(MessageType type) {
        List<FieldDescriptor> descriptors = new ArrayList<>(type.descriptor.getFields());
        if (type.descriptor.isExtendable()
                && !type.descriptor.toProto().getOptions().getMapEntry()) {
            // Removing them bounds the work if several files declare a message of this name.
            descriptors.addAll(extensions.getOrDefault(type.fullName(), List.of()));
            extensions.remove(type.fullName());
        }
        Map<Integer, FieldDescriptor> byNumber = new TreeMap<>();
        descriptors.forEach(field -> byNumber.putIfAbsent(field.getNumber(), field));
        List<Field> fields = new ArrayList<>();
        int required = 0;
        for (FieldDescriptor field : byNumber.values()) {
            boolean message = field.getJavaType() == JavaType.MESSAGE;
            fields.add(
                    new Field(field, message ? declare(field.getMessageType()) : null, required));
            required += field.isRequired() ? 1 : 0;
        }
        type.define(fields);
    }
}
