/** Shows the settings of this member, and changes the levels of its loggers for some minutes. */

import { read, readIfPossible } from '../api.js';
import { Filter, Table, breakable, html } from '../components.js';
import { confirmChange } from '../identity.js';

let filter = '';
const level = { logger: 'dev.baton', level: 'DEBUG' };

export async function load() {
  const [settings, configuration] = await Promise.all([readIfPossible('settings'), read('configuration')]);
  const main = Object.entries(configuration).filter(([name]) => !['command', 'error'].includes(name))
    .map(([name, value]) => ({ name, value: String(value), source: '', default: '' }));
  return { settings: settings?.settings ?? main };
}

export function View({ settings, redraw }) {
  const matches = (text) => text.toLowerCase().includes(filter.toLowerCase());
  const named = settings.filter((setting) => matches(setting.name));
  const shown = named.length > 0 ? named : settings.filter((setting) => matches(JSON.stringify(setting)));
  const name = (setting) => (setting.description
    ? html`<details><summary data-match>${breakable(setting.name)}</summary><p class="quiet">${setting.description}</p></details>`
    : breakable(setting.name));
  return html`
    <h1>Settings</h1>
    <${Filter} value=${filter} changed=${(value) => { filter = value; redraw(); }} />
    <${Table} rows=${shown} row=${(setting) => ({ key: setting.name })} empty="No setting matches." columns=${[
      { title: 'Setting', cell: name, sort: (setting) => setting.name },
      { title: 'Value', wide: true, cell: (setting) => html`<span class=${setting.source === 'default' ? 'quiet' : null}>${breakable(setting.value)}</span>` },
      { title: 'From', cell: (setting) => setting.source, sort: (setting) => setting.source },
      { title: 'Default', wide: true, cell: (setting) => html`<span class="quiet">${breakable(setting.default)}</span>` },
    ]} />
    <h2>Log level</h2>
    <p>The logger returns to its old level after ten minutes.</p>
    <div class="row">
      <input type="text" aria-label="Logger" value=${level.logger} onInput=${(event) => { level.logger = event.target.value; }} />
      <select aria-label="Level" value=${level.level} onChange=${(event) => { level.level = event.target.value; }}>
        ${['DEBUG', 'TRACE', 'INFO', 'WARN', 'ERROR'].map((one) => html`<option>${one}</option>`)}
      </select>
      <button type="button" onClick=${changeLevel}>Change …</button>
    </div>`;
}

function changeLevel() {
  confirmChange({
    title: 'Change the log level?',
    consequences: `${level.logger} logs at ${level.level} for ten minutes. DEBUG and TRACE can write much.`,
    shell: `curl -X POST -H 'Authorization: digest USER:PASSWORD' 'http://localhost:8080/commands/log_level?logger=${level.logger}&level=${level.level}'`,
    order: { name: 'log_level', parameters: { ...level } },
  });
}
