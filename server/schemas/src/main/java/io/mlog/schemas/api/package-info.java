/**
 * The REST API: turns a request and the state into a response, and into the records to append. No
 * I/O or threads. Only the registry's other packages import it.
 */
@NullMarked
package io.mlog.schemas.api;

import org.jspecify.annotations.NullMarked;
