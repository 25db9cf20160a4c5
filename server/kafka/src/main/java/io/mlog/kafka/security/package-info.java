/** Kafka's APIs about who a client is and what it may do: logins, users, ACLs and quotas. */
@NullMarked
package io.mlog.kafka.security;

import org.jspecify.annotations.NullMarked;
