package io.mlog.model;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The target of a quota: a user, a client ID, or both. Either may be {@link #DEFAULT}. The
 * constructor throws {@link MlogException} INVALID_REQUEST if both are empty.
 */
public record QuotaEntity(Optional<String> user, Optional<String> clientId)
        implements Comparable<QuotaEntity> {
    /** Matches every user or client ID that has no quota of its own. */
    public static final String DEFAULT = "<default>";

    private static final Comparator<Optional<String>> NAMES =
            Comparator.<Optional<String>, Boolean>comparing(Optional::isEmpty)
                    .thenComparing(name -> name.orElse(""));
    private static final Comparator<QuotaEntity> ORDER =
            Comparator.comparing(QuotaEntity::user, NAMES)
                    .thenComparing(QuotaEntity::clientId, NAMES);

    public QuotaEntity {
        if (user.isEmpty() && clientId.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "a quota applies to a user, a client ID or both: specify at least one");
        }
    }

    @Override
    public int compareTo(QuotaEntity other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return Stream.of(user.map("user "::concat), clientId.map("client id "::concat))
                .flatMap(Optional::stream)
                .collect(Collectors.joining(", "));
    }
}
