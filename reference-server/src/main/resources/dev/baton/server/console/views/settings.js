/** Shows this member's settings, and changes its log levels temporarily. */

import { Filter, Table, breakable, html, matching } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { word } from '../format.js';
import { usePage } from '../pages.js';

const LEVELS = ['DEBUG', 'TRACE', 'INFO', 'WARN', 'ERROR'];

export const initialState = () => ({ filter: '', logger: 'dev.baton', level: 'DEBUG' });

export async function load({ api, ensemble }) {
  const [settings, configuration] = await Promise.all([
    ensemble.readIfSupported(api, 'settings'),
    api.read('configuration'),
  ]);
  const main = Object.entries(configuration)
    .filter(([name]) => !['command', 'error'].includes(name))
    .map(([name, value]) => ({ name, value: String(value), source: '', default: '' }));
  return { settings: settings?.settings ?? main, detailed: settings !== null };
}

export function View({ settings, detailed }) {
  const { ensemble, state, update } = usePage();
  const named = matching(settings, state.filter, (setting) => setting.name);
  const shown = named.length > 0 ? named : matching(settings, state.filter, JSON.stringify);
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
    ${!detailed && html`<p class="quiet">The server reports only its main settings.</p>`}
    <${Filter} value=${state.filter} changed=${(filter) => update({ filter })} />
    <${Table} rows=${shown} columns=${columns} row=${({ name }) => ({ key: name })} empty="No settings match." />
    ${ensemble.supports('log_level') && html`<${LogLevelForm} />`}`;
}

function Name({ setting: { name, description } }) {
  if (!description) {
    return breakable(name);
  }
  return html`<details><summary data-match>${breakable(name)}</summary><p class="quiet">${description}</p></details>`;
}

const Value = ({ text, quiet }) => html`<span class=${quiet ? 'quiet' : null}>${breakable(text)}</span>`;

function LogLevelForm() {
  const { state, update } = usePage();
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
      <${ChangeButton} question=${() => levelChange(logger, level)}>Change…<//>
    </div>`;
}

function levelChange(logger, level) {
  const url = `http://localhost:8080/commands/log_level?${new URLSearchParams({ logger, level })}`;
  return {
    title: 'Change the log level?',
    consequences: `${logger} will log at ${level} for ten minutes. DEBUG and TRACE can produce a lot of output.`,
    shell: `curl -X POST -H 'Authorization: digest USER:PASSWORD' ${word(url)}`,
    command: { name: 'log_level', parameters: { logger, level } },
  };
}
