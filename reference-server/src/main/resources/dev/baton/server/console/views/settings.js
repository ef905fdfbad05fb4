/** Shows this member's settings, and changes its log levels temporarily. */

import { read } from '../api.js';
import { Filter, Table, breakable, html } from '../components.js';
import { readIfSupported, supports } from '../ensemble.js';
import { word } from '../format.js';
import { confirmChange } from '../identity.js';

let filter = '';
const level = { logger: 'dev.baton', level: 'DEBUG' };

export async function load() {
  const [settings, configuration] = await Promise.all([readIfSupported('settings'), read('configuration')]);
  const main = Object.entries(configuration).filter(([name]) => !['command', 'error'].includes(name))
    .map(([name, value]) => ({ name, value: String(value), source: '', default: '' }));
  return { settings: settings?.settings ?? main, detailed: settings !== null };
}

export function View({ settings, detailed, redraw }) {
  const matches = (text) => text.toLowerCase().includes(filter.toLowerCase());
  const named = settings.filter((setting) => matches(setting.name));
  const shown = named.length > 0 ? named : settings.filter((setting) => matches(JSON.stringify(setting)));
  const name = (setting) => (setting.description
    ? html`<details><summary data-match>${breakable(setting.name)}</summary><p class="quiet">${setting.description}</p></details>`
    : breakable(setting.name));
  return html`
    <h1>Settings</h1>
    ${!detailed && html`<p class="quiet">The server reports only its main settings.</p>`}
    <${Filter} value=${filter} changed=${(value) => { filter = value; redraw(); }} />
    <${Table} rows=${shown} row=${(setting) => ({ key: setting.name })} empty="No settings match." columns=${[
      { title: 'Setting', cell: name, sort: (setting) => setting.name },
      { title: 'Value', wide: true, cell: (setting) => html`<span class=${setting.source === 'default' ? 'quiet' : null}>${breakable(setting.value)}</span>` },
      detailed && { title: 'Source', cell: (setting) => setting.source, sort: (setting) => setting.source },
      detailed && { title: 'Default', wide: true, cell: (setting) => html`<span class="quiet">${breakable(setting.default)}</span>` },
    ]} />
    ${supports('log_level') && logLevelForm()}`;
}

function logLevelForm() {
  return html`
    <h2>Log level</h2>
    <p>The logger reverts to its previous level after ten minutes.</p>
    <div class="row">
      <input type="text" aria-label="Logger" value=${level.logger} onInput=${(event) => { level.logger = event.target.value; }} />
      <select aria-label="Level" value=${level.level} onChange=${(event) => { level.level = event.target.value; }}>
        ${['DEBUG', 'TRACE', 'INFO', 'WARN', 'ERROR'].map((one) => html`<option>${one}</option>`)}
      </select>
      <button type="button" onClick=${changeLevel}>Change…</button>
    </div>`;
}

function changeLevel() {
  confirmChange({
    title: 'Change the log level?',
    consequences: `${level.logger} will log at ${level.level} for ten minutes. DEBUG and TRACE can produce a lot of output.`,
    shell: `curl -X POST -H 'Authorization: digest USER:PASSWORD' ${word(`http://localhost:8080/commands/log_level?${new URLSearchParams(level)}`)}`,
    command: { name: 'log_level', parameters: { ...level } },
  });
}
