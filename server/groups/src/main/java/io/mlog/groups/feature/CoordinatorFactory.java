package io.mlog.groups.feature;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.GroupCoordination;

/** Starts the coordinator of this broker. */
@FunctionalInterface
public interface CoordinatorFactory {
    /** Starts a coordinator that leads no partition yet; takes up to a second. */
    GroupCoordination start(CoordinatorLogs logs);
}
