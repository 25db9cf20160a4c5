// The commands that are offered with a finding.
//
// A sentence can quote names that clients have chosen, and such a name can look like a command. A command that changes
// something is therefore taken only from a cause that suggests it, and commands for a group are built from the group's name.
// Commands that need a decision first, such as an unclean election or a failover, are not offered.
import { mlog } from './shell.js';

/** One argument, without the period that ends a sentence. */
const WORD = String.raw`\w(?:[\w.:/-]*[\w/-])?`;
const CONFIG = String.raw`config(?: --node=${WORD})?(?: --set [\w-]+=(?:-?${WORD}|'[\w.,:/ -]*')?)+`;
const REPLICATE = String.raw`topic reassign ${WORD} --replication-factor \d+`;
const FINISH_UPGRADE = 'cluster finish-upgrade';

const READ_ONLY = `(?:why topic|why partition|topic describe) ${WORD}|cluster balance|cluster backup|group lag|topic deleted`;

const REPAIRS = {
  SETTINGS_DIFFER: CONFIG,
  SETTING_IGNORED: CONFIG,
  RETENTION_PAUSED: CONFIG,
  SINGLE_REPLICA: REPLICATE,
  TOO_FEW_REPLICAS: REPLICATE,
  UPGRADE_HELD: FINISH_UPGRADE,
  TAKE_OVER_HELD: FINISH_UPGRADE,
  ERASURE_PAUSED: `topic alter ${WORD} --config ${WORD}=false`,
  DATA_KEPT: String.raw`topic undelete ${WORD}(?: --id=[\w-]{22})?`,
  BACKUP_AVAILABLE: `cluster restore --from ${WORD}`,
  LINK_NOT_COPYING: `link resume ${WORD}`,
  LINK_STOPPED: `link resume ${WORD}`,
};

const GROUP_REPAIRS = {
  DELETED_BEFORE_DELIVERY: group => [mlog('group accept-loss', { group })],
  NO_RETRY_BACKOFF: group => [mlog('config', { group, set: 'share.retry.backoff.ms=10s' })],
};

function suggested({ cause, about, name, sentence }) {
  if (about === 'group') return GROUP_REPAIRS[cause]?.(name) ?? [];
  const known = [READ_ONLY, REPAIRS[cause]].filter(Boolean).join('|');
  // The lookahead rejects a command of which only the beginning is understood.
  return Array.from(sentence.matchAll(new RegExp(`mlog (${known})(?='?[.,;]?(?:$| [^-]))`, 'g')), ([, words]) => mlog(words));
}

/** The commands that the finding suggests, or else the one that explains it. Each has this cluster's address. */
export function commandsOf(finding) {
  const commands = [...new Set(suggested(finding))];
  if (commands.length > 0) return commands;
  return ['topic', 'group'].includes(finding.about) ? [mlog(`why ${finding.about}`, {}, finding.name)] : [];
}
