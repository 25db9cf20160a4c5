package io.mlog.cluster.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Modifier;
import org.junit.jupiter.api.Test;

/** Whether {@link ReflectedType} must still open the library's types. */
class HiddenTypesStillNeededTest {
    @Test
    void theLibrarysMessagesHaveTypesThatOnlyItsOwnPackagesMayName() {
        assertThat(TestMessages.ofAllKinds())
                .extracting(LibraryMessages::message)
                .extracting(message -> message.<Object>data().getClass())
                .as(
                        "scalecube-cluster has public types of messages itself: "
                                + "LibraryMessages can use them without ReflectedType")
                .isNotEmpty()
                .noneMatch(type -> Modifier.isPublic(type.getModifiers()));
    }
}
