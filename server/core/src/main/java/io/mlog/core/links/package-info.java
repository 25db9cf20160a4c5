/** The decisions of cluster links: what is copied, and when a topic may be promoted. */
@NullMarked
package io.mlog.core.links;

import org.jspecify.annotations.NullMarked;
