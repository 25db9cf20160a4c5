package io.mlog.services.groups;

/**
 * The membership under which a commit is made.
 *
 * @param epoch the member's epoch (KIP-848) or the group's generation (classic)
 */
public record GroupMember(String memberId, int epoch) {}
