// The frame around the pages, and which page an address means.
import { html, render, Visitor } from './ui.js';
import { CLIENTS_PATH, LINKS_PATH, PREFIX, RUNBOOK_PATH, SCHEMAS_PATH, SECURITY_PATH, TRANSACTIONS_PATH, go, loginUrl, ownPath, parameters, redraw, url } from './address.js';
import { useAnswer } from './api.js';
import { Clients } from './clients.js';
import { DeletedTopics } from './deleted-topics.js';
import { LateErrors } from './dialog.js';
import { inUtc, livesInUtc, setUtc, zone } from './format.js';
import { Broker, Brokers } from './brokers.js';
import { Group, Groups } from './groups.js';
import { Links } from './links.js';
import { Overview } from './overview.js';
import { ClusterName } from './parts.js';
import { Runbook } from './runbook.js';
import { Schemas } from './schemas.js';
import { Security } from './security.js';
import { setTarget } from './shell.js';
import { Topic } from './topic.js';
import { Topics } from './topics.js';
import { Transactions } from './transactions.js';

const SECTIONS = {
  '/': 'Overview',
  '/topics': 'Topics',
  '/groups': 'Consumer groups',
  [CLIENTS_PATH]: 'Clients',
  [TRANSACTIONS_PATH]: 'Transactions',
  [SCHEMAS_PATH]: 'Schemas',
  '/brokers': 'Brokers',
  [LINKS_PATH]: 'Links',
  [SECURITY_PATH]: 'Security',
};

function page(section, part, tab = '') {
  const { name, deleted } = parameters();
  switch (section) {
    case 'topics': return part ? html`<${Topic} key=${part} topic=${part} tab=${tab} />` : html`<${deleted ? DeletedTopics : Topics} />`;
    case 'groups': return name ? html`<${Group} key=${name} group=${name} />` : html`<${Groups} />`;
    case 'console': return html`<${{ clients: Clients, links: Links, runbook: Runbook, transactions: Transactions, security: Security }[part] ?? Schemas} tab=${tab} />`;
    case 'brokers': return name ? html`<${Broker} key=${name} node=${name} />` : html`<${Brokers} />`;
    default: return html`<${Overview} />`;
  }
}

const Account = ({ user, mayChange, logins, session }) => html`
  <form class="buttons" method="post" action=${url('/logout')}>
    ${mayChange === false && html`<span class="quiet">read-only</span>`}
    ${user ? html`<span>${user}</span>` : logins && html`<a href=${loginUrl()}>Log in</a>`}
    ${session && html`<button>Log out</button>`}
  </form>`;

function App() {
  const { data: visitor = {} } = useAnswer('visitor', {}, { once: true });
  const { data: cluster } = useAnswer('cluster', {}, { everyMs: 30_000 });
  setTarget({ broker: visitor.broker, secure: visitor.secure, clusterId: cluster?.id });
  const path = ownPath().split('/').slice(1);
  const switchZone = () => {
    setUtc(!inUtc());
    redraw();
  };
  return html`
    <header>
      <a class="skip" href="#main">Skip to content</a>
      <strong class="wide">mlog</strong>
      <${ClusterName} of=${cluster} />
      <nav aria-label="Sections">${Object.entries(SECTIONS).map(([section, label]) => html`
        <a href=${url(section)} aria-current=${`${ownPath()}/`.startsWith(`${section}/`) ? 'page' : undefined}>${label}</a>`)}
      </nav>
      <${Account} ...${visitor} />
    </header>
    <main id="main" tabindex="-1"><${LateErrors} /><${Visitor.Provider} value=${{ ...visitor, cluster }}>${page(...path)}<//></main>
    <footer class="buttons">
      <span class="quiet">Times are in ${zone()}</span>
      ${!livesInUtc() && html`<button onClick=${switchZone}>${inUtc() ? 'Use local time' : 'Use UTC'}</button>`}
      <a href=${url(RUNBOOK_PATH)}>Runbook</a>
      <a href=${url('/status')}>Status page</a>
    </footer>`;
}

function followLink(event) {
  const address = event.target.closest('a:not([target])')?.getAttribute('href') ?? '';
  const modified = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
  const isPage = address.startsWith(PREFIX) && /^\/($|\?|topics|groups|brokers|console\/(clients|links|runbook|schemas|transactions|security))/.test(address.slice(PREFIX.length));
  if (modified || !isPage) return;
  event.preventDefault();
  go(address);
  document.querySelector('main').focus();
  scrollTo(0, 0);
}

function jumpToSearch(event) {
  const field = document.querySelector('[role=search] input');
  if (event.key !== '/' || !field || event.target.closest('input, textarea, dialog')) return;
  event.preventDefault();
  field.focus();
}

addEventListener('click', followLink);
addEventListener('keydown', jumpToSearch);
addEventListener('popstate', () => render(html`<${App} />`, document.body));
// The browser would resolve the relative address again for each page.
document.querySelector('link[rel=icon]').href = url('/console/icon.svg');
document.body.replaceChildren();
redraw();
