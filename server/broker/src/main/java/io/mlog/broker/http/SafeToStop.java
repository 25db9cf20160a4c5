package io.mlog.broker.http;

import io.mlog.inspection.StopRisks;
import io.mlog.services.http.Http.Response;
import java.util.List;

/**
 * The page {@code /safe-to-stop}: 200 and {@code yes} when the other brokers can do without this
 * one, otherwise 503 and what would be missing.
 */
final class SafeToStop {

    private SafeToStop() {}

    static Response of(HttpSite.Services services) {
        List<String> missing = StopRisks.of(services.topics().metadata(), services.broker());
        return missing.isEmpty()
                ? Response.text(200, "yes")
                : Response.text(503, "no: " + String.join("\nno: ", missing));
    }
}
