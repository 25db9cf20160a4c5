package io.mlog.broker.security;

import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;

/**
 * Reports identity providers that cannot be used, and tokens and tickets with the name of another
 * user. Any thread.
 */
public record ProviderFindings(Security security) implements Feature {
    @Override
    public void report(FindingReport report) {
        if (report.coversCluster()) {
            security.issuers().ifPresent(issuers -> issuers.report(report));
            security.sharedNames().report(report);
            security.singleSignOn().ifPresent(console -> console.report(report));
        }
    }
}
