package io.mlog.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.Message;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import io.mlog.formats.protobuf.MessageView.Values;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;

/**
 * Prints encoded options in the order of their field numbers, so that all spellings of an option
 * give the same text. Encoded options that no file declares have no name, and are left out.
 */
final class OptionPrinter {
    private static final int UNINTERPRETED_OPTION = 999;

    private final MessageTypes types;
    private final Function<Message, List<String>> undeclared;
    private final boolean editions;
    private final boolean onlyRetained;
    private long chars;

    /** With {@code onlyRetained}, it omits the options that protoc strips from generated code. */
    OptionPrinter(
            MessageTypes types,
            Function<Message, List<String>> undeclared,
            boolean editions,
            boolean onlyRetained) {
        this.editions = editions;
        this.onlyRetained = onlyRetained;
        this.types = types;
        this.undeclared = undeclared;
    }

    /** Each option as {@code name = value}. */
    List<String> print(Message options) {
        List<String> lines = new ArrayList<>();
        if (options.getSerializedSize() > 0) {
            try {
                addEncoded(lines, options);
            } catch (InvalidValueException e) {
                throw new InvalidSchemaException("an option is invalid: " + e.getMessage());
            }
        }
        lines.addAll(undeclared.apply(options));
        return lines;
    }

    private void addEncoded(List<String> lines, Message options) {
        MessageType type = types.of(options.getDescriptorForType());
        ByteBuffer bytes = ByteBuffer.wrap(options.toByteArray());
        PayloadValidator.requireReadable(type, bytes, 1);
        for (Values values : MessageView.of(type, bytes).fields()) {
            if (editions && values.field.name.equals("features")) {
                values.merged().fields().forEach(feature -> add(lines, "features.", feature));
            } else if (values.field.number != UNINTERPRETED_OPTION) {
                add(lines, "", values);
            }
        }
    }

    private void add(List<String> lines, String prefix, Values values) {
        if (isPrinted(values.field)) {
            String name = prefix + values.field.name.replace('[', '(').replace(']', ')');
            for (String text : texts(values)) {
                if (prefix.isEmpty() || !text.equals("{}")) {
                    lines.add(counted(name) + " = " + text);
                }
            }
        }
    }

    private boolean isPrinted(Field option) {
        return !onlyRetained
                || option.descriptor.toProto().getOptions().getRetention()
                        != FieldOptions.OptionRetention.RETENTION_SOURCE;
    }

    private List<String> texts(Values values) {
        Field field = values.field;
        List<String> texts = new ArrayList<>();
        if (field.isNumeric()) {
            values.numbers()
                    .forEachRemaining((long n) -> texts.add(counted(Numbers.source(field, n))));
        } else if (field.isMessage() && !field.repeated) {
            texts.add(message(values.merged()));
        } else {
            for (int i = 0; i < values.count(); i++) {
                texts.add(
                        field.isMessage()
                                ? message(values.message(i))
                                : counted(Literals.quoted(ByteString.copyFrom(values.bytes(i)))));
            }
        }
        if (field.map) {
            Collections.sort(texts);
        }
        return texts;
    }

    private String message(MessageView message) {
        StringJoiner members = new StringJoiner(", ", counted("{"), "}");
        for (Values values : message.fields()) {
            if (!values.isImplied() && isPrinted(values.field)) {
                String text = String.join(", ", texts(values));
                members.add(
                        counted(values.field.name)
                                + ": "
                                + (values.field.repeated ? "[" + text + "]" : text));
            }
        }
        return members.toString();
    }

    /** A byte can stand for a long name, so the text is limited while it is built. */
    private String counted(String text) {
        chars += text.length() + 2;
        if (chars > Limits.SCHEMA_BYTES) {
            throw SourcePrinter.tooLong();
        }
        return text;
    }
}
