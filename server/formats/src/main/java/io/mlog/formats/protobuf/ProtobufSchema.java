package io.mlog.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import io.mlog.formats.Import;
import io.mlog.formats.Incompatibility;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.Limits;
import io.mlog.formats.ParsedSchema;
import io.mlog.formats.Sampling;
import io.mlog.formats.protobuf.Linker.Linked;
import io.mlog.formats.protobuf.SourcePrinter.Purpose;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A Protobuf file in proto2, proto3 or an edition. Its canonical text is printed from the linked
 * descriptor, so a text and the descriptor that protoc makes of it have the same identity.
 */
public final class ProtobufSchema implements ParsedSchema {
    private final Linked linked;
    private final String canonical;
    private final String identity;
    private final MessageIndexes messages;

    private ProtobufSchema(Linked linked, String canonical) {
        this.linked = linked;
        this.canonical = canonical;
        String compared = linked.print(Purpose.IDENTITY, false);
        this.identity = compared.equals(canonical) ? canonical : compared;
        this.messages = new MessageIndexes(linked.file(), new MessageTypes(linked.files()));
    }

    /**
     * Parses .proto text, or a FileDescriptorProto in base64. Each import can have either form too.
     *
     * @throws InvalidSchemaException if a file is malformed, is missing or exceeds a limit
     */
    public static ProtobufSchema parse(String text, List<Import> imports) {
        requireSize(text, imports);
        Linked linked = Linker.link(text, imports);
        String canonical = linked.print(Purpose.STORAGE, false);
        // The registry stores the canonical text, so that text must be valid and within the limits.
        return canonical.equals(text)
                ? new ProtobufSchema(linked, canonical)
                : reparsed(canonical, imports);
    }

    private static ProtobufSchema reparsed(String canonical, List<Import> imports) {
        requireSize(canonical, imports);
        Linked linked = Linker.link(canonical, imports);
        return new ProtobufSchema(linked, linked.print(Purpose.STORAGE, false));
    }

    private static void requireSize(String text, List<Import> imports) {
        if (text.isBlank()) {
            throw new InvalidSchemaException("the schema is empty");
        }
        long chars = text.length() + imports.stream().mapToLong(file -> file.text().length()).sum();
        if (text.length() > Limits.SCHEMA_BYTES || chars > Limits.BYTES_WITH_REFERENCES) {
            throw new InvalidSchemaException(
                    "the schema is too large: the limit is %d bytes, and %d with its imports"
                            .formatted(Limits.SCHEMA_BYTES, Limits.BYTES_WITH_REFERENCES));
        }
        if (imports.size() > Limits.REFERENCES) {
            throw new InvalidSchemaException(
                    "the schema has more than " + Limits.REFERENCES + " references");
        }
    }

    @Override
    public String canonical() {
        return canonical;
    }

    @Override
    public String normalized() {
        return linked.print(Purpose.STORAGE, true);
    }

    @Override
    public String identity() {
        return identity;
    }

    @Override
    public String normalizedIdentity() {
        return linked.print(Purpose.IDENTITY, true);
    }

    @Override
    public String pretty() {
        return canonical;
    }

    @Override
    public Optional<String> serialized() {
        return Optional.of(SerializedFile.encode(linked.file()));
    }

    @Override
    public Set<String> explicitMapEntries() {
        return SourcePrinter.entriesToKeep(linked).stream()
                .map(Descriptor::getFullName)
                .collect(Collectors.toSet());
    }

    @Override
    public long heapBytes() {
        return linked.heapBytes() + 2L * (canonical.length() + identity.length());
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, boolean readerIsNew) {
        ProtobufSchema written = (ProtobufSchema) writer;
        String ownPackage = linked.file().getPackage();
        String writerPackage = written.linked.file().getPackage();
        Compatibility rules = new Compatibility(readerIsNew);
        return ownPackage.equals(writerPackage)
                ? rules.ofMessages(messages.messages(), written.messages.messages())
                : rules.ofPackages(ownPackage, writerPackage);
    }

    @Override
    public void validate(ByteBuffer indexes, ByteBuffer payload) {
        PayloadValidator.requireValid(messages.read(indexes, payload), payload);
    }

    @Override
    public byte[] toJson(ByteBuffer indexes, ByteBuffer payload, int maxBytes) {
        return JsonDecoder.decode(messages.read(indexes, payload), payload, maxBytes);
    }

    @Override
    public Optional<String> messageName(ByteBuffer indexes, ByteBuffer payload) {
        return Optional.of(messages.read(indexes, payload).fullName());
    }

    @Override
    public Optional<String> sample(Optional<String> message) {
        MessageType type = messages.named(message);
        return Sampling.find(this, message, sampling -> new ProtobufSample(sampling).of(type));
    }

    @Override
    public byte[] fromJson(byte[] json, Optional<String> message, int maxBytes) {
        MessageType type = messages.named(message);
        WireOutput out = new WireOutput(maxBytes);
        MessageIndexes.write(type, out);
        JsonEncoder.encode(type, json, out);
        return out.toArray();
    }
}
