/** Lists the backups on this member's machine, and the commands to create and restore them. */

import { Command, Table, breakable, html, when } from '../components.js';
import { SECOND, ago, bytes, counted, time, word } from '../format.js';
import { usePage } from '../pages.js';

const COLUMNS = [
  { title: 'Time', cell: (backup) => time(backup.time), sort: (backup) => backup.time },
  { title: 'File', wide: true, cell: (backup) => breakable(backup.file), sort: (backup) => backup.file },
  { title: 'First zxid', number: true, cell: (backup) => backup.snapshot_zxid },
  { title: 'Last zxid', number: true, cell: (backup) => backup.last_zxid },
  { title: 'Size', number: true, cell: (backup) => bytes(backup.bytes), sort: (backup) => backup.bytes },
  { title: 'Verified', cell: (backup) => verified(backup), sort: (backup) => backup.verified },
];

/** `chosen` is the point in time that the operator has selected, or null for the latest. */
export const initialState = () => ({ chosen: null });

export async function load({ api, ensemble }) {
  const [backups, snapshot, configuration] = await Promise.all([
    ensemble.supports('backups') ? api.read('backups').catch((error) => ({ problems: [error.message] })) : null,
    api.readIfPossible('last_snapshot'),
    api.readIfPossible('configuration'),
  ]);
  // `baton console` may have read the settings with the four-letter word `conf`, which uses other names.
  const directories = [
    configuration?.data_dir ?? configuration?.dataDir ?? '/var/lib/zookeeper',
    configuration?.data_log_dir ?? configuration?.dataLogDir,
  ];
  const [dataDir, logDir] = directories.map((directory) => directory?.replace(/\/version-2$/, ''));
  const logOption = logDir && logDir !== dataDir ? ` --data-log-dir ${word(logDir)}` : '';
  return { backups, snapshot, files: `--data-dir ${word(dataDir)}${logOption}` };
}

export function View({ backups, snapshot, files }) {
  const all = [...(backups?.backups ?? [])].reverse();
  const problems = backups?.problems ?? [];
  const directory = backups?.directory ?? '/backups';
  return html`
    <h1>Backups</h1>
    ${problems.length > 0 && html`<${Problems} problems=${problems} />`}
    ${all.length > 0 ? html`<${BackupList} all=${all} />` : problems.length === 0 && html`<p>${none(backups)}</p>`}
    ${snapshot?.timestamp > 0 && html`<${LatestSnapshot} taken=${snapshot.timestamp * SECOND} />`}
    <h2>Back up every hour</h2>
    <${Command} text="baton backup save ${files} --every 1h --keep 48 ${word(directory)}" />
    ${backups?.directory === null && html`<${DirectoryAdvice} />`}
    ${all.length > 0 && html`<${Verification} file="${directory}/${all[0].file}" />`}
    ${all.length > 0 && html`<${PointInTime} all=${all} directory=${directory} />`}`;
}

const Problems = ({ problems }) => html`
  <div class="notice error">${problems.map((problem) => html`<p>${problem}</p>`)}</div>`;

const BackupList = ({ all }) => html`
  <p>${counted(all.length, 'backup')}, the latest from ${ago(all[0].time)}.</p>
  <${Table} rows=${all} columns=${COLUMNS} />`;

const verified = (backup) => (backup.verified ? when(backup.verified) : html`<span class="quiet">not yet</span>`);

const LatestSnapshot = ({ taken }) => html`
  <p class="quiet">
    This member's latest snapshot was taken ${ago(taken)}.${' '}
    A snapshot is not a backup: it is on the same disk, and an accidental deletion reaches every member.
  </p>`;

const DirectoryAdvice = () => html`
  <h2>List your backups here</h2>
  <p>Add this line to the server's configuration, and restart it:</p>
  <${Command} text="admin.backupDir=/backups" />`;

const Verification = ({ file }) => html`
  <h2>Verify the latest backup</h2>
  <${Command} text="baton backup verify ${word(file)}" />`;

/** Lets the operator select a point in time, and shows the commands for the state at that time. */
function PointInTime({ all, directory }) {
  const { state, update } = usePage();
  const choose = (chosen) => update({ chosen });
  const first = Math.ceil(oldestOf(all).time / SECOND) * SECOND;
  const last = Math.floor(all[0].time / SECOND) * SECOND;
  const moment = Math.min(last, Math.max(first, state.chosen ?? last));
  const file = word(`${directory}/${all.findLast((backup) => backup.time >= moment).file}`);
  const at = new Date(moment).toISOString().replace('.000', '');
  return html`
    <h2>Go back to a point in time</h2>
    ${first < last && html`<${Slider} first=${first} last=${last} moment=${moment} choose=${choose} />`}
    <p>Read the znodes as of this time, or restore all of them:</p>
    <${Command} text="baton at ${at} ls / --from ${file}" />
    <${Command} text="baton restore ${file} --at ${at} --to /restored" />`;
}

const Slider = ({ first, last, moment, choose }) => html`
  <input type="range" min=${first} max=${last} step=${SECOND} value=${moment}
    aria-label="Point in time" aria-valuetext=${time(moment)}
    onInput=${(event) => choose(Number(event.target.value))} />
  <div class="scale"><span>${time(first)}</span><strong>${time(moment)}</strong><span>${time(last)}</span></div>`;

/** Returns the oldest backup after the last gap. There is a gap if a backup starts after the previous one ends. */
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
