package io.mlog.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a message, including its known extensions. Types refer to each other in cycles, so
 * {@link MessageTypes} sets the fields after construction. They never change afterwards.
 */
final class MessageType {
    final Descriptor descriptor;
    final JsonForm form;
    private List<Field> fields = List.of();
    private List<Field> required = List.of();
    private int[] numbers = {};
    private Map<String, Field> byName = Map.of();

    MessageType(Descriptor descriptor) {
        this.descriptor = descriptor;
        this.form = JsonForm.of(descriptor);
    }

    void define(Collection<Field> byNumber) {
        fields = List.copyOf(byNumber);
        required = fields.stream().filter(field -> field.required).toList();
        numbers = fields.stream().mapToInt(field -> field.number).toArray();
        Map<String, Field> names = new HashMap<>();
        for (Field field : fields) {
            if (!field.descriptor.isExtension()) {
                names.put(field.descriptor.getJsonName(), field);
            }
        }
        fields.forEach(field -> names.put(field.name, field));
        byName = names;
    }

    /** In the order of their numbers. */
    List<Field> fields() {
        return fields;
    }

    List<Field> required() {
        return required;
    }

    Field at(int index) {
        return fields.get(index);
    }

    @Nullable Field field(int number) {
        boolean dense = number <= numbers.length && numbers[number - 1] == number;
        int index = dense ? number - 1 : Arrays.binarySearch(numbers, number);
        return index < 0 ? null : fields.get(index);
    }

    /** Finds a field by its declared name or its JSON name. */
    @Nullable Field field(String name) {
        return byName.get(name);
    }

    String fullName() {
        return descriptor.getFullName();
    }
}
