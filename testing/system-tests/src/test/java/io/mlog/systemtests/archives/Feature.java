package io.mlog.systemtests.archives;

import java.lang.module.ModuleDescriptor.Version;

/** Stored state that the first release lacked, with the release that added it. */
enum Feature {
    TRANSACTIONS("0.2.0-preview"),
    /** Users, ACLs and quotas. */
    ACCESS("0.2.0-preview"),
    JOURNAL("0.2.0"),
    /** Followers store the log start offset before DeleteRecords is acknowledged. */
    REPLICATED_LOG_START("0.2.0"),
    SCHEMAS("0.2.0"),
    SHARE_GROUPS("0.2.0"),
    REMOTE_STORE("0.2.0"),
    LINKS("0.3.0"),
    KEPT_DATA("0.4.0"),
    ROLES("0.4.0");

    private final String since;

    Feature(String since) {
        this.since = since;
    }

    boolean isIn(String release) {
        return Version.parse(release).compareTo(Version.parse(since)) >= 0;
    }
}
