package io.mlog.services.security;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;

/**
 * The broker, when it sets group configs in another principal's name. The change passes every
 * check, counts against that principal's limits, and leaves no audit line.
 *
 * @param isAuthor whether dead letters later need the principal's own permissions
 */
public record GrantedCaller(String principal, boolean isAuthor) implements Caller {

    /** A caller that is stored as the author of dead-letter configs. */
    public static Caller author(String principal) {
        return new GrantedCaller(principal, true);
    }

    /** A caller that counts as an administrator, and is therefore not stored. */
    public static Caller administrator(String principal) {
        return new GrantedCaller(principal, false);
    }

    @Override
    public boolean isGranted(Operation operation, ResourceType type, String name) {
        return !isAuthor || type != ResourceType.CLUSTER;
    }

    @Override
    public boolean isGrantedSomeTopic() {
        return true;
    }

    @Override
    public boolean isOnTrial(Operation operation) {
        return false;
    }

    @Override
    public void refused(Operation operation, ResourceType type, String name) {}

    @Override
    public void changed(String what, String onWhat) {}
}
