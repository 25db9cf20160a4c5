package io.mlog.cli.queue;

import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AlterResources;
import java.util.List;
import java.util.stream.Stream;

/** Makes or validates the changes of a queue in one request. */
final class Changes {
    private Changes() {}

    /** Throws the first error. */
    static void run(AdminClient admin, List<AlterResources.Change> changes, boolean validateOnly) {
        List<AlterResources.Failure> failures =
                admin.alterResources(new AlterResources.Request(changes, validateOnly));
        if (!failures.isEmpty()) {
            AlterResources.Failure failure = failures.getFirst();
            throw new MlogException(
                    Stream.of(ErrorCode.values())
                            .filter(code -> code.name().equals(failure.code()))
                            .findFirst()
                            .orElse(ErrorCode.UNKNOWN_SERVER_ERROR),
                    failure.message());
        }
    }
}
