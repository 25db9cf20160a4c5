package io.mlog.cluster.gossip.wire;

import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectOutput;
import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A package-private data type of the library. Reads and creates its objects as lists of fields, in
 * the order in which they would be written to an object stream; no such stream is ever made.
 * Immutable.
 */
final class ReflectedType {
    private final Class<?> type;

    private ReflectedType(Class<?> type) {
        this.type = type;
    }

    /** The type of that name below the library's own package. */
    static ReflectedType named(String name) {
        try {
            return new ReflectedType(Class.forName("io.scalecube.cluster." + name));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "incompatible gossip library: " + name + " is missing", e);
        }
    }

    /** The constant of an enum with that name. */
    Object constant(String name) {
        for (Object constant : Objects.requireNonNull(type.getEnumConstants())) {
            if (((Enum<?>) constant).name().equals(name)) {
                return constant;
            }
        }
        throw new IllegalStateException("incompatible gossip library: " + type + " has no " + name);
    }

    /** An object with these fields. */
    Object of(@Nullable Object... fields) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            Externalizable object = (Externalizable) constructor.newInstance();
            object.readExternal(playing(Arrays.asList(fields).iterator()));
            return object;
        } catch (ReflectiveOperationException | IOException e) {
            throw new IllegalStateException("incompatible gossip library: " + type.getName(), e);
        }
    }

    /** The fields of an object. */
    List<@Nullable Object> fieldsOf(Object object) {
        List<@Nullable Object> fields = new ArrayList<>();
        try {
            ((Externalizable) type.cast(object)).writeExternal(recording(fields));
        } catch (IOException e) {
            throw new IllegalStateException("incompatible gossip library: " + type.getName(), e);
        }
        return fields;
    }

    /** Returns the fields one by one, whatever method is called. */
    private static ObjectInput playing(Iterator<? extends @Nullable Object> fields) {
        return (ObjectInput)
                Proxy.newProxyInstance(
                        ReflectedType.class.getClassLoader(),
                        new Class<?>[] {ObjectInput.class},
                        (proxy, method, arguments) -> {
                            Object field = fields.next();
                            if (!method.getName().equals("readFully")) {
                                return field;
                            }
                            byte[] source = (byte[]) Objects.requireNonNull(field);
                            System.arraycopy(source, 0, arguments[0], 0, source.length);
                            return null;
                        });
    }

    /** Records each written value, whatever method is called. */
    private static ObjectOutput recording(List<@Nullable Object> fields) {
        return (ObjectOutput)
                Proxy.newProxyInstance(
                        ReflectedType.class.getClassLoader(),
                        new Class<?>[] {ObjectOutput.class},
                        (proxy, method, arguments) -> {
                            fields.add(arguments[0]);
                            return null;
                        });
    }
}
