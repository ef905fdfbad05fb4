/** Lists the backups on this member's machine, and the commands to create and restore them. */

import { read, readIfPossible } from '../api.js';
import { Command, Table, breakable, html, when } from '../components.js';
import { supports } from '../ensemble.js';
import { ago, bytes, counted, time, word } from '../format.js';

const SECOND = 1000;

/** The point in time that the operator has selected, or null for the latest. */
let chosen = null;

export async function load() {
  const [backups, snapshot, configuration] = await Promise.all([
    supports('backups') ? read('backups').catch((error) => ({ problems: [error.message] })) : null,
    readIfPossible('last_snapshot'), readIfPossible('configuration')]);
  // `baton console` may have read the settings with the four-letter word `conf`, which uses other names.
  const directories = [configuration?.data_dir ?? configuration?.dataDir ?? '/var/lib/zookeeper', configuration?.data_log_dir ?? configuration?.dataLogDir];
  const [dataDir, logDir] = directories.map((directory) => directory?.replace(/\/version-2$/, ''));
  return { backups, snapshot, files: `--data-dir ${word(dataDir)}${logDir && logDir !== dataDir ? ` --data-log-dir ${word(logDir)}` : ''}` };
}

export function View({ backups, snapshot, files, redraw }) {
  const all = [...(backups?.backups ?? [])].reverse();
  const problems = backups?.problems ?? [];
  const directory = backups?.directory ?? '/backups';
  return html`
    <h1>Backups</h1>
    ${problems.length > 0 && html`<div class="notice error">${problems.map((problem) => html`<p>${problem}</p>`)}</div>`}
    ${all.length > 0 ? list(all) : problems.length === 0 && html`<p>${none(backups)}</p>`}
    ${snapshot?.timestamp > 0 && html`<p class="quiet">This member's latest snapshot was taken ${ago(snapshot.timestamp * SECOND)}.${' '}
      A snapshot is not a backup: it is on the same disk, and an accidental deletion reaches every member.</p>`}
    <h2>Back up every hour</h2>
    <${Command} text="baton backup save ${files} --every 1h --keep 48 ${word(directory)}" />
    ${backups?.directory === null && html`
      <h2>List your backups here</h2>
      <p>Add this line to the server's configuration, and restart it:</p>
      <${Command} text="admin.backupDir=/backups" />`}
    ${all.length > 0 && html`
      <h2>Verify the latest backup</h2>
      <${Command} text="baton backup verify ${word(`${directory}/${all[0].file}`)}" />
      ${past(all, directory, redraw)}`}`;
}

const list = (all) => html`
  <p>${counted(all.length, 'backup')}, the latest from ${ago(all[0].time)}.</p>
  <${Table} rows=${all} columns=${[
    { title: 'Time', cell: (backup) => time(backup.time), sort: (backup) => backup.time },
    { title: 'File', wide: true, cell: (backup) => breakable(backup.file), sort: (backup) => backup.file },
    { title: 'First zxid', number: true, cell: (backup) => backup.snapshot_zxid },
    { title: 'Last zxid', number: true, cell: (backup) => backup.last_zxid },
    { title: 'Size', number: true, cell: (backup) => bytes(backup.bytes), sort: (backup) => backup.bytes },
    { title: 'Verified', cell: verified, sort: (backup) => backup.verified },
  ]} />`;

const verified = (backup) => (backup.verified ? when(backup.verified) : html`<span class="quiet">not yet</span>`);

/** Lets the operator select a point in time, and shows the commands for the state at that time. */
function past(all, directory, redraw) {
  const first = Math.ceil(oldestOf(all).time / SECOND) * SECOND;
  const last = Math.floor(all[0].time / SECOND) * SECOND;
  const moment = Math.min(last, Math.max(first, chosen ?? last));
  const file = word(`${directory}/${all.findLast((backup) => backup.time >= moment).file}`);
  const at = new Date(moment).toISOString().replace('.000', '');
  return html`
    <h2>Go back to a point in time</h2>
    ${first < last && html`
      <input type="range" min=${first} max=${last} step=${SECOND} value=${moment} aria-label="Point in time" aria-valuetext=${time(moment)}
        onInput=${(event) => { chosen = Number(event.target.value); redraw(); }} />
      <div class="scale"><span>${time(first)}</span><strong>${time(moment)}</strong><span>${time(last)}</span></div>`}
    <p>Read the znodes as of this time, or restore all of them:</p>
    <${Command} text="baton at ${at} ls / --from ${file}" />
    <${Command} text="baton restore ${file} --at ${at} --to /restored" />`;
}

/** Returns the oldest backup after the last gap. There is a gap if a backup starts later than the previous one ends. */
function oldestOf(all) {
  return all.find((backup, i) => i + 1 === all.length || BigInt(backup.snapshot_zxid) > BigInt(all[i + 1].last_zxid));
}

/** Explains why there are no backups to list. */
function none(backups) {
  if (!backups) {
    return html`The server does not list backups. To list them, run <code>baton backup list /backups</code>`;
  }
  return backups.directory
    ? html`<span class="warning">There are no backups in ${backups.directory}.</span>`
    : 'No backup directory is configured on this member.';
}
