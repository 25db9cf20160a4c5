package io.mlog.systemtests.mistakes;

import io.mlog.systemtests.harness.LongTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Timeout;

/**
 * No ordinary mistake loses a record of which a copy remains. Where an operator must act, a finding
 * names the cause, and the command that it prints fixes or acknowledges it. Each nested class
 * inherits the cases of one subject.
 */
@Timeout(400)
@LongTest
class OperatorMistakesTest {
    @Nested
    class Backups extends BackupMistakes {}

    @Nested
    class Lags extends LagMistakes {}

    @Nested
    class WrongStore extends WrongStoreMistakes {}

    @Nested
    class Growth extends GrowthMistakes {}

    @Nested
    class Settings extends SettingsMistakes {}

    @Nested
    class Healthy extends NoMistakes {}

    @Nested
    class Queues extends QueueMistakes {}

    @Nested
    class LostObjects extends LostObjectMistakes {}

    @Nested
    class OldCopy extends OldCopyMistakes {}

    @Nested
    class Quorum extends QuorumMistakes {}

    @Nested
    class Claims extends ClaimMistakes {}

    @Nested
    class LostFiles extends LostFileMistakes {}
}
