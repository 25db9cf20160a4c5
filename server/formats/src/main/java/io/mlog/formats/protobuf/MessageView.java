package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;

import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one message in a payload that {@link PayloadValidator} found readable. It applies
 * the rules for fields that occur several times: the last scalar and the last member of a oneof
 * win, messages merge, and lists concatenate.
 *
 * <p>It keeps only positions and unknown fields, and only of this message. A nested message is read
 * when it is needed, so memory depends on the messages from the root to here, and is limited.
 */
final class MessageView {
    /** Allows 2.5 million elements or 100,000 map keys. */
    private static final int MAX_HELD_BYTES = 10_500_000;

    private static final int ENTRY_BYTES = 100;

    final MessageType type;
    private final ByteBuffer payload;
    private final Map<Integer, Values> fields = new TreeMap<>();
    private final Map<OneofDescriptor, Field> oneofs = new HashMap<>();

    /** The fields that the type does not declare; null if there are none. */
    private @Nullable ByteArrayOutputStream unknown;

    /** Includes the enclosing messages. */
    private int heldBytes;

    private MessageView(MessageType type, ByteBuffer payload, int heldBytes) {
        this.type = type;
        this.payload = payload;
        this.heldBytes = heldBytes;
    }

    static MessageView of(MessageType type, ByteBuffer payload) {
        MessageView view = new MessageView(type, payload, 0);
        view.read(new WireInput(payload));
        return view;
    }

    /** The fields that occur, in the order of their numbers. */
    Collection<Values> fields() {
        return fields.values();
    }

    /** The field at this index of the type. It has its default value if it does not occur. */
    Values at(int index) {
        Field field = type.at(index);
        Values values = fields.get(field.number);
        return values == null ? new Values(field) : values;
    }

    boolean hasUnknown() {
        return unknown != null;
    }

    /** The fields that the type does not declare, in the wire format. */
    byte[] unknown() {
        return unknown == null ? new byte[0] : unknown.toByteArray();
    }

    /** The whole message in the wire format. */
    byte[] wire() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Values values : fields()) {
            for (int i = 0; i < values.count; i++) {
                WireInput in = new WireInput(payload);
                in.position = values.positions[i];
                in.skip(in.tag(), 0);
                out.writeBytes(in.since(values.positions[i]));
            }
        }
        out.writeBytes(unknown());
        return out.toByteArray();
    }

    /** Counts an entry of a hash table that the caller keeps while it uses this message. */
    void holdEntry() {
        hold(ENTRY_BYTES);
    }

    private void hold(int bytes) {
        heldBytes += bytes;
        if (heldBytes > MAX_HELD_BYTES) {
            throw WireInput.malformed("the message has too many elements to decode");
        }
    }

    private void read(WireInput in) {
        while (in.hasMore()) {
            int position = in.position;
            int tag = in.tag();
            if ((tag & 7) == WireFormat.WIRETYPE_END_GROUP) {
                return;
            }
            in.skip(tag, 0);
            Field field = type.field(tag >>> 3);
            if (field != null) {
                valuesOf(field).add(position);
            } else {
                hold(in.position - position);
                unknown = Objects.requireNonNullElseGet(unknown, ByteArrayOutputStream::new);
                unknown.writeBytes(in.since(position));
            }
        }
    }

    private Values valuesOf(Field field) {
        Values values = fields.get(field.number);
        if (values == null) {
            Field replaced = field.oneof == null ? null : oneofs.put(field.oneof, field);
            if (replaced == null) {
                holdEntry();
            } else {
                fields.remove(replaced.number);
            }
            values = new Values(field);
            fields.put(field.number, values);
        }
        return values;
    }

    /** The occurrences of one field. Of a scalar that is not repeated, only the last is kept. */
    final class Values {
        final Field field;
        private int[] positions = new int[1];
        private int count;

        private Values(Field field) {
            this.field = field;
        }

        private void add(int position) {
            if (!field.repeated && !field.isMessage()) {
                count = 0;
            } else if (count == positions.length) {
                positions = Arrays.copyOf(positions, count + count / 2 + 4);
            }
            hold(count == 0 ? 0 : Integer.BYTES);
            positions[count++] = position;
        }

        int count() {
            return count;
        }

        /** Whether the message would mean the same without this field. */
        boolean isImplied() {
            if (field.repeated) {
                return field.isNumeric() && !numbers().hasNext();
            }
            return field.implicitPresence
                    && (field.isNumeric() ? number() : value(0).length()) == 0;
        }

        long number() {
            return count == 0 ? 0 : Numbers.decode(field, value(0).bits(field.wireType));
        }

        byte[] bytes(int index) {
            return count == 0 ? new byte[0] : value(index).lengthDelimited();
        }

        MessageView message(int index) {
            return merge(index, index + 1);
        }

        MessageView merged() {
            return merge(0, count);
        }

        private MessageView merge(int from, int to) {
            MessageView view = new MessageView(field.message(), payload, heldBytes);
            for (int i = from; i < to; i++) {
                WireInput in = value(i);
                if (field.type != GROUP) {
                    in.enter();
                }
                view.read(in);
            }
            return view;
        }

        private WireInput value(int index) {
            WireInput in = new WireInput(payload);
            in.position = positions[index];
            in.tag();
            return in;
        }

        /** The elements of a numeric field, whether they are packed or not. */
        PrimitiveIterator.OfLong numbers() {
            WireInput in = new WireInput(payload);
            in.limit = in.position;
            return new PrimitiveIterator.OfLong() {
                private int next;

                @Override
                public boolean hasNext() {
                    while (!in.hasMore() && next < count) {
                        selectValue(in, positions[next++]);
                    }
                    return in.hasMore();
                }

                @Override
                public long nextLong() {
                    if (!hasNext()) {
                        throw new NoSuchElementException();
                    }
                    return Numbers.decode(field, in.bits(field.wireType));
                }
            };
        }

        private void selectValue(WireInput in, int position) {
            in.position = position;
            in.limit = payload.limit();
            int tag = in.tag();
            if ((tag & 7) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                in.enter();
            } else {
                int start = in.position;
                in.skip(tag, 0);
                in.limit = in.position;
                in.position = start;
            }
        }
    }
}
