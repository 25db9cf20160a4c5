/** Creating, changing and deleting topics, and changing configs. */
@NullMarked
package io.mlog.services.topics;

import org.jspecify.annotations.NullMarked;
