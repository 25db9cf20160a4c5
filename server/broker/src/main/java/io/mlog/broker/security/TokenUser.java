package io.mlog.broker.security;

import io.mlog.core.access.UserGroups;

/**
 * The user that a valid bearer token names.
 *
 * @param lifetimeMs the time until the token expires
 */
public record TokenUser(UserGroups user, long lifetimeMs) {}
