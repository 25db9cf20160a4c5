package io.mlog.config;

import io.mlog.model.HostPort;
import java.util.Optional;

/** The value kinds that most settings use. */
final class SettingForms {
    private SettingForms() {}

    static Setting<HostPort> address(String name, String defaultText, String meaning) {
        return new Setting<>(name, new ValueKind.Address(false), Optional.of(defaultText), meaning);
    }

    static Setting<Long> number(
            String name, long value, long least, long most, String unit, String meaning) {
        return new Setting<>(
                name,
                new ValueKind.WholeNumber(least, most, unit),
                Optional.of(Long.toString(value)),
                meaning);
    }

    static Setting<Boolean> flag(String name, boolean value, String meaning) {
        return new Setting<>(
                name, new ValueKind.Switch(), Optional.of(Boolean.toString(value)), meaning);
    }

    static <E extends Enum<E>> Setting<E> choice(
            String name, E value, Class<E> type, String meaning) {
        ValueKind<E> kind = new ValueKind.Choice<>(type);
        return new Setting<>(name, kind, Optional.of(kind.format(value)), meaning);
    }
}
