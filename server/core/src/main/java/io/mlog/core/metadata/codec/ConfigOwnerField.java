package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.image.ConfigOwner;

/** A {@link ConfigOwner} as bytes: 1 byte for its kind, and its name. */
final class ConfigOwnerField {
    static final int LEAST_BYTES = 1 + Integer.BYTES;

    private static final int BROKER = 0;
    private static final int GROUP = 1;

    private ConfigOwnerField() {}

    static void put(ConfigOwner owner, FieldWriter out) {
        out.putByte(
                switch (owner.kind()) {
                    case BROKER -> BROKER;
                    case GROUP -> GROUP;
                });
        out.putText(owner.name());
    }

    static ConfigOwner take(FieldReader in) {
        int kind = in.takeByte();
        return switch (kind) {
            case BROKER -> new ConfigOwner(ConfigOwner.Kind.BROKER, in.takeText());
            case GROUP -> ConfigOwner.group(in.takeText());
            default -> throw in.damaged("an unknown config resource type " + kind);
        };
    }
}
