package io.mlog.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which quota holds, and how long it makes a client pause. */
final class QuotaRulesTest {
    private static final QuotaKey KEY = QuotaKey.PRODUCER_BYTE_RATE;

    private final QuotaAccounts accounts = new QuotaAccounts();
    private final Quota thousand = new Quota(entity("ann/"), KEY, 1000);

    @Test
    void theMostSpecificQuotaHoldsAndDefaultsCountForEachByItself() {
        AccessImage image = AccessImage.EMPTY;
        int value = 0;
        for (String next :
                List.of("/*", "/app", "*/", "*/*", "*/app", "ann/", "ann/*", "ann/app")) {
            image = image.with(List.of(new AccessEdit.SetQuota(entity(next), KEY, ++value)));
            assertThat(Quota.of(image, "ann", "app", KEY))
                    .contains(
                            new Quota(
                                    entity(next.replace("*/", "ann/").replace("/*", "/app")),
                                    KEY,
                                    value));
        }
        assertThat(Quota.of(image, "ann", "app", QuotaKey.CONSUMER_BYTE_RATE)).isEmpty();
    }

    @Test
    void aClientThatKeepsItsPausesGetsItsRate() {
        long nowMs = 0;
        for (int i = 0; i < 1000; i++) {
            nowMs += accounts.charge(thousand, 300, nowMs);
        }
        assertThat(nowMs).isEqualTo(300_000 - QuotaAccounts.BURST_MS);
    }

    @Test
    void restSavesUpNoMoreThanABurst() {
        assertThat(accounts.charge(thousand, 1000, 0)).isZero();
        assertThat(accounts.charge(thousand, 1500, 3_600_000)).isEqualTo(500);
    }

    @Test
    void whatALongPauseDoesNotPayStaysOwed() {
        assertThat(accounts.charge(thousand, 31_000, 0)).isEqualTo(QuotaAccounts.MAX_PAUSE_MS);
        assertThat(accounts.charge(thousand, 0, QuotaAccounts.MAX_PAUSE_MS)).isEqualTo(10_000);
    }

    private static QuotaEntity entity(String userAndClient) {
        List<Optional<String>> names =
                Stream.of(userAndClient.replace("*", QuotaEntity.DEFAULT).split("/", -1))
                        .map(name -> Optional.of(name).filter(text -> !text.isEmpty()))
                        .toList();
        return new QuotaEntity(names.get(0), names.get(1));
    }
}
