/** Creates, alters and deletes links, and keeps their topics like those of the source. */
@NullMarked
package io.mlog.links.setup;

import org.jspecify.annotations.NullMarked;
