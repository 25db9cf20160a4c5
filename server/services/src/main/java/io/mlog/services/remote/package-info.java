/** The remote store: its status, backups and restores. */
@NullMarked
package io.mlog.services.remote;

import org.jspecify.annotations.NullMarked;
