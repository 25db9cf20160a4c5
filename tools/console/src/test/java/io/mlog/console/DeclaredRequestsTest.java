package io.mlog.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code ConsoleTest} checks that a read-only console rejects each of the command paths. */
class DeclaredRequestsTest {
    @ParameterizedTest
    @ValueSource(strings = {"/api/ReadReplica", "/api/CreateLink", "/api/Unknown", "/AlterAcls"})
    void onlyMarkedRequestsHaveARoute(String path) {
        assertThat(DeclaredRequests.at(path)).isEmpty();
        assertThat(Console.paths()).doesNotContain(path);
    }

    @Test
    void theDeclarationDecidesWhetherARouteIsACommand() {
        assertThat(Console.paths()).contains("/api/AlterAcls", "/api/DescribeLinks");
        assertThat(Console.commandPaths())
                .contains("/api/AlterAcls", "/api/StartBalance")
                .doesNotContain("/api/DescribeLinks");
    }
}
