/** Shows the backups on the machine of this member, and how to make and use them. */

import { readIfPossible } from '../api.js';
import { Command, Table, breakable, html, when } from '../components.js';
import { ago, bytes, counted, time, word } from '../format.js';

const SECOND = 1000;

/** The moment that the operator has chosen, or null for the newest one. */
let chosen = null;

export async function load() {
  const [backups, snapshot, configuration] = await Promise.all([
    readIfPossible('backups'), readIfPossible('last_snapshot'), readIfPossible('configuration')]);
  const directories = [configuration?.data_dir ?? '/var/lib/zookeeper', configuration?.data_log_dir];
  const [dataDir, logDir] = directories.map((directory) => directory?.replace(/\/version-2$/, ''));
  return { backups, snapshot, files: `--data-dir ${word(dataDir)}${logDir && logDir !== dataDir ? ` --data-log-dir ${word(logDir)}` : ''}` };
}

export function View({ backups, snapshot, files, redraw }) {
  const all = [...(backups?.backups ?? [])].reverse();
  const directory = backups?.directory ?? '/backups';
  return html`
    <h1>Backups</h1>
    ${all.length > 0 ? list(all) : html`<p>${none(backups)}</p>`}
    ${snapshot && html`<p class="quiet">The last snapshot of this member is from ${when(snapshot.timestamp * 1000)}.${' '}
      It is no backup: it is on the same disk, and every member deletes what a client deletes.</p>`}
    <h2>Make a backup every hour</h2>
    <${Command} text="baton backup save ${files} --every 1h --keep 48 ${word(directory)}" />
    ${backups && !backups.directory && html`
      <h2>Show the backups here</h2>
      <p>Add this line to the configuration of the server, and start it again:</p>
      <${Command} text="admin.backupDir=/backups" />`}
    ${all.length > 0 && html`
      <h2>Check the newest backup</h2>
      <${Command} text="baton backup verify ${word(`${directory}/${all[0].file}`)}" />
      ${past(all, directory, redraw)}`}`;
}

const list = (all) => html`
  <p>${counted(all.length, 'backup')}, the newest from ${ago(all[0].time)}.</p>
  <${Table} rows=${all} columns=${[
    { title: 'Time', cell: (backup) => time(backup.time), sort: (backup) => backup.time },
    { title: 'File', wide: true, cell: (backup) => breakable(backup.file), sort: (backup) => backup.file },
    { title: 'First zxid', number: true, cell: (backup) => backup.snapshot_zxid },
    { title: 'Last zxid', number: true, cell: (backup) => backup.last_zxid },
    { title: 'Size', number: true, cell: (backup) => bytes(backup.bytes), sort: (backup) => backup.bytes },
    { title: 'Verified', cell: verified, sort: (backup) => backup.verified },
  ]} />`;

const verified = (backup) => (backup.verified ? when(backup.verified) : html`<span class="quiet">not yet</span>`);

/** Lets the operator choose a moment, and shows the commands for its state. */
function past(all, directory, redraw) {
  const first = Math.ceil(oldestOf(all).time / SECOND) * SECOND;
  const last = Math.floor(all[0].time / SECOND) * SECOND;
  const moment = Math.min(last, Math.max(first, chosen ?? last));
  const file = word(`${directory}/${all.findLast((backup) => backup.time >= moment).file}`);
  const at = new Date(moment).toISOString().replace('.000', '');
  return html`
    <h2>Go back to a moment</h2>
    ${first < last && html`
      <input type="range" min=${first} max=${last} step=${SECOND} value=${moment} aria-label="Moment" aria-valuetext=${time(moment)}
        onInput=${(event) => { chosen = Number(event.target.value); redraw(); }} />
      <div class="scale"><span>${time(first)}</span><strong>${time(moment)}</strong><span>${time(last)}</span></div>`}
    <p>Look at the znodes of this moment, or restore them all:</p>
    <${Command} text="baton at ${at} ls / --from ${file}" />
    <${Command} text="baton restore ${file} --at ${at} --to /restored" />`;
}

/** Returns the oldest backup after the last gap. A backup begins where the one before ends, or there is a gap. */
function oldestOf(all) {
  return all.find((backup, i) => i + 1 === all.length || BigInt(backup.snapshot_zxid) > BigInt(all[i + 1].last_zxid));
}

/** Says why there is no list. */
function none(backups) {
  if (!backups) {
    return html`The servers of this ensemble have no list of backups. This command has one: <code>baton backup list /backups</code>`;
  }
  return backups.directory
    ? html`<span class="warning">There is no backup in ${backups.directory}.</span>`
    : 'This member does not know of any backup.';
}
