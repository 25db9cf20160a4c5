package io.mlog.broker.security;

/**
 * The user that a valid bearer token names.
 *
 * @param lifetimeMs the time until the token expires
 */
public record TokenUser(String name, long lifetimeMs) {}
