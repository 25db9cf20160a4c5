/**
 * The common parts of all Kafka API handlers: the call, reading requests with few allocations,
 * replies in parts, error codes, limits. Imports no other package of this module.
 */
@NullMarked
package io.mlog.kafka.api;

import org.jspecify.annotations.NullMarked;
