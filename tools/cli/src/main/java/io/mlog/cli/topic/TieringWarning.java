package io.mlog.cli.topic;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.model.MlogException;
import java.io.PrintWriter;
import java.util.Map;

/** Warns a user who has enabled tiering that it has no effect, as on a broker without a store. */
final class TieringWarning {
    private TieringWarning() {}

    static void print(
            AdminClient admin, String topic, Map<String, String> changed, PrintWriter err) {
        if (!Boolean.parseBoolean(changed.get("remote.storage.enable"))) {
            return;
        }
        try {
            new Inspector(admin)
                    .findings(topic).stream()
                            .filter(each -> each.cause().equals("TIERING_INACTIVE"))
                            .forEach(each -> err.println("warning: " + each.sentence()));
        } catch (MlogException e) {
            err.println(
                    "warning: cannot check that the brokers have a remote store: " + e.reason());
        }
    }
}
