package io.mlog.console;

import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.services.text.Unit;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Salts a password and converts the units of a quota, which a page cannot do. */
final class SecurityCommands {
    private SecurityCommands() {}

    /** The password is the body, so that it appears in no URL. */
    static boolean setUser(Visit visit, Query query) {
        if (query.request().text().isEmpty()) {
            throw Query.refusal("the password is empty");
        }
        return visit.admin().setUser(query.text("user"), query.request().text());
    }

    /**
     * Sets the limits that are parameters, and removes those that the parameter {@code remove}
     * lists.
     */
    static boolean changeQuota(Visit visit, Query query) {
        Map<QuotaKey, Double> set = new EnumMap<>(QuotaKey.class);
        for (QuotaKey key : QuotaKey.values()) {
            query.optional(key.kafkaName()).ifPresent(text -> set.put(key, limit(key, text)));
        }
        List<QuotaKey> remove =
                query.flag("remove") ? query.choices("remove", QuotaKey.values()) : List.of();
        visit.admin()
                .alterQuota(
                        new QuotaEntity(query.optional("user"), query.optional("clientId")),
                        set,
                        remove);
        return true;
    }

    private static double limit(QuotaKey key, String text) {
        try {
            return new BigDecimal(Unit.plain(key.kafkaName(), text.strip())).doubleValue();
        } catch (NumberFormatException e) {
            throw Query.refusal(
                    "invalid value '%s' for '%s': expected a number"
                            .formatted(text, key.kafkaName()));
        }
    }
}
