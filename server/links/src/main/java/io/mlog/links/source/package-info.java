/** The connections to the source cluster of a link, and the credentials that they use. */
@NullMarked
package io.mlog.links.source;

import org.jspecify.annotations.NullMarked;
