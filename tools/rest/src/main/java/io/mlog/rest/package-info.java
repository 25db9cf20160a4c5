/**
 * Produces and consumes records over HTTP. It is a client of the brokers on behalf of each caller,
 * so their ACLs, quotas and audit log apply. Only {@code cli} imports it, to pass it to the broker.
 */
@NullMarked
package io.mlog.rest;

import org.jspecify.annotations.NullMarked;
