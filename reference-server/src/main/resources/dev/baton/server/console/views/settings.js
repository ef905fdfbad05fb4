/** Shows this member's settings, and changes its log levels temporarily. */

import { Filter, Table, breakable, html, matching, pageLink } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { word } from '../format.js';
import { usePage } from '../pages.js';
import { executingMember } from '../relay.js';

const LEVELS = ['DEBUG', 'TRACE', 'INFO', 'WARN', 'ERROR'];

export const initialState = () => ({ filter: '', logger: 'dev.baton', level: 'DEBUG' });

export async function load({ api, ensemble, parameters }) {
  // Behind a load balancer, and after a failover with `baton console`, the next request can reach another member.
  const members = ensemble.supports('settings') ? await ensemble.readIfSupported(api, 'members') : null;
  const member = parameters.member ?? executingMember(members);
  const others = [members?.self, ...(members?.members ?? []).filter((one) => one.reachable).map(({ id }) => id)].filter(
    (id) => Number.isFinite(id) && String(id) !== String(member),
  );
  const target = member === null ? {} : { member };
  const [settings, configuration] = await Promise.all([
    ensemble.supports('settings') ? api.readIfPossible('settings', target) : null,
    api.read('configuration', target),
  ]);
  const main = Object.entries(configuration)
    .filter(([name]) => !['command', 'error'].includes(name))
    .map(([name, value]) => ({ name, value: String(value), source: '', default: '' }));
  return {
    settings: settings ? withConnectLimit(settings.settings) : main,
    detailed: settings !== null,
    target,
    others,
  };
}

/** The server resolves the other placeholders. It leaves this one, which `baton doctor` compares across releases. */
function withConnectLimit(settings) {
  const initLimit = settings.find(({ name }) => name === 'initLimit');
  const inherits = ({ name, value }) => name === 'connectToLearnerMasterLimit' && value === '0';
  return settings.map((setting) => (inherits(setting) ? { ...setting, value: initLimit.value } : setting));
}

export function View({ settings, detailed, target, others }) {
  const { ensemble, state, update } = usePage();
  const links = others.map((member) => html` <a href=${pageLink({ member: String(member) })}>Member ${member}</a>`);
  const shown = matching(settings, state.filter, (one) => [one.name, one.value, one.source, one.default].join(' '));
  const columns = [
    { title: 'Setting', cell: (setting) => html`<${Name} setting=${setting} />`, sort: (setting) => setting.name },
    {
      title: 'Value',
      wide: true,
      cell: ({ value, source }) => html`<${Value} text=${value} quiet=${source === 'default'} />`,
    },
    detailed && { title: 'Source', cell: (setting) => setting.source, sort: (setting) => setting.source },
    detailed && { title: 'Default', wide: true, cell: (setting) => html`<${Value} text=${setting.default} quiet />` },
  ];
  return html`
    <h1>Settings</h1>
    ${'member' in target && html`<p class="quiet">These are the settings of member ${target.member}.${links}</p>`}
    ${!detailed && html`<p class="quiet">The server reports only its main settings.</p>`}
    <${Filter} value=${state.filter} changed=${(filter) => update({ filter })} />
    <${Table} rows=${shown} columns=${columns} row=${({ name }) => ({ key: name })} empty="No settings match." />
    ${ensemble.supports('log_level') && html`<${LogLevelForm} target=${target} />`}`;
}

function Name({ setting: { name, description } }) {
  if (!description) {
    return breakable(name);
  }
  return html`<details><summary data-match>${breakable(name)}</summary><p class="quiet">${description}</p></details>`;
}

const Value = ({ text, quiet }) => html`<span class=${quiet ? 'quiet' : null}>${breakable(text)}</span>`;

function LogLevelForm({ target }) {
  const { ensemble, state, update } = usePage();
  const { logger, level } = state;
  const edit = (field) => (event) => update({ [field]: event.target.value });
  return html`
    <h2>Log level</h2>
    <p>The logger reverts to its previous level after ten minutes.</p>
    <div class="row">
      <input type="text" aria-label="Logger" value=${logger} onInput=${edit('logger')} />
      <select aria-label="Level" value=${level} onChange=${edit('level')}>
        ${LEVELS.map((one) => html`<option>${one}</option>`)}
      </select>
      <${ChangeButton} question=${() => levelChange(ensemble, { logger, level, ...target })}>Change…<//>
    </div>`;
}

function levelChange(ensemble, parameters) {
  const { logger, level, member } = parameters;
  const url = `${ensemble.adminUrl}/commands/log_level?${new URLSearchParams(parameters)}`;
  const place = member === undefined ? '' : ` on member ${member}`;
  return {
    title: 'Change the log level?',
    consequences: `${logger} will log at ${level}${place} for ten minutes. DEBUG and TRACE can produce a lot of output.`,
    shell: ensemble.adminUrl && `curl -X POST -H 'Authorization: digest USER:PASSWORD' ${word(url)}`,
    command: { name: 'log_level', parameters },
  };
}
