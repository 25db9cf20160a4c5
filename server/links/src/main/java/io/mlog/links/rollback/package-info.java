/**
 * Returns promoted topics to their source, and serves the requests that an mlog source receives.
 */
@NullMarked
package io.mlog.links.rollback;

import org.jspecify.annotations.NullMarked;
