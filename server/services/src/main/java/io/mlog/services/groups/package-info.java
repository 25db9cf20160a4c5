/** The requests to the group coordinator, and its responses. */
@NullMarked
package io.mlog.services.groups;

import org.jspecify.annotations.NullMarked;
