/** What a link copies besides records: group offsets, ACLs, quotas and schema IDs. */
@NullMarked
package io.mlog.links.sync;

import org.jspecify.annotations.NullMarked;
