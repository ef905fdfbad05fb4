/** Shows the scheduled jobs with their histories, and runs, pauses, resumes and cancels them. */

import { Page, badge, noneOf, readBelow } from '../applications.js';
import { Opener, Table, breakable, html, matching, when } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { counted, duration, millis, number, word } from '../format.js';
import { usePage } from '../pages.js';

const OUTCOMES = {
  RUNNING: ['Running', 'active'],
  DONE: ['Succeeded', 'good'],
  FAILED: ['Failed', 'error'],
  ABANDONED: ['Abandoned', 'error'],
  MISSED: ['Missed', 'warning'],
  UNKNOWN: ['Unknown', 'warning'],
};

const EVENTS = { ...OUTCOMES, PAUSED: ['Paused', 'warning'], RESUMED: ['Resumed'] };

/** A job that is due needs a moment to start. */
const OVERDUE_SECONDS_MIN = 60;

const JOB_COLUMNS = [
  { title: 'Job', cell: (job) => html`<${Name} path=${job.job} />`, sort: (job) => job.job },
  { title: 'Schedule', cell: (job) => job.schedule },
  { title: 'State', cell: (job) => html`<${State} job=${job} />`, sort: (job) => job.state },
  { title: 'Last run', wide: true, cell: (job) => html`<${LastRun} job=${job} />`, sort: (job) => !isFailing(job) },
  { title: 'Next run', cell: (job) => html`<${NextRun} job=${job} />`, sort: (job) => job.nextAttempt ?? job.nextRun },
  { title: '', number: true, cell: (job) => html`<${Buttons} job=${job} />` },
];

const HISTORY_COLUMNS = [
  { title: 'Time', cell: (entry) => when(Date.parse(entry.time)) },
  { title: 'Event', cell: (entry) => html`<${EventBadge} entry=${entry} />` },
  { title: 'Duration', number: true, cell: (entry) => (hasDuration(entry) ? millis(durationOf(entry)) : '–') },
  { title: 'Instance', cell: (entry) => entry.instance },
  { title: 'Reason', wide: true, cell: (entry) => html`<${Reason} entry=${entry} />` },
];

export const initialState = () => ({ filter: '' });

export const load = async ({ api, parameters }) => ({ answer: await readBelow(api, 'jobs', parameters) });

const isFailing = (job) => OUTCOMES[job.lastOutcome]?.[1] === 'error';
const canBeCancelled = (job) => job.runningOn !== null || job.nextAttempt !== null;
const searchText = (job) => `${job.job} ${job.state} ${job.lastOutcome} ${job.lastError ?? ''}`;
const hasDuration = ({ event }) => event in OUTCOMES && event !== 'MISSED';

function durationOf({ time, ended }) {
  return Math.max(0, (ended === null ? Date.now() : Date.parse(ended)) - Date.parse(time));
}

export function View({ answer }) {
  const { filter } = usePage().state;
  // The order does not depend on the outcomes, so that a row stays under the operator's pointer.
  const jobs = answer.jobs ?? [];
  const failing = number(jobs.filter(isFailing).length);
  const paused = number(jobs.filter((job) => job.paused).length);
  const summary = `${counted(jobs.length, 'job')}: ${failing} failed last time, ${paused} paused.`;
  return html`
    <${Page} title="Jobs" summary=${summary} answer=${answer}>
      <${Table} rows=${matching(jobs, filter, searchText)} columns=${JOB_COLUMNS} empty=${noneOf('jobs', jobs, answer)}
        row=${(job) => ({ key: job.job, class: job.history ? 'chosen' : null })}
        below=${(job) => job.history && html`<${JobHistory} entries=${job.history} />`} />
    <//>`;
}

function Name({ path }) {
  const slash = path.lastIndexOf('/');
  return html`
    <div class="indented hanging"><${Opener} path=${path} label=${path.slice(slash + 1)} /></div>
    <div class="quiet indented">${breakable(path.slice(0, slash))}</div>`;
}

function State({ job }) {
  const badges = [
    job.runningOn !== null && badge('Running', 'active'),
    job.runRequested && badge('Requested', 'active'),
    job.paused && badge('Paused', 'warning'),
    job.overdueSeconds >= OVERDUE_SECONDS_MIN && badge(`Overdue by ${duration(job.overdueSeconds * 1000)}`, 'warning'),
  ].filter(Boolean);
  return html`
    <div>${badges.length > 0 ? badges : badge('Idle')}</div>
    <div class="nowrap ${job.instances === 0 ? 'error' : 'quiet'}">
      ${job.instances === 0 ? 'No instance is up' : counted(job.instances, 'instance')}
    </div>`;
}

function LastRun({ job }) {
  if (job.lastOutcome === null) {
    return html`<span class="quiet">Never</span>`;
  }
  return html`
    ${badge(...OUTCOMES[job.lastOutcome])} ${when(Date.parse(job.lastStart))}
    ${job.lastError && html`<div class="excerpt">${job.lastError}</div>`}`;
}

function NextRun({ job: { nextAttempt, nextRun } }) {
  const moment = nextAttempt ?? nextRun;
  if (moment === null) {
    return '–';
  }
  return html`<div class="stacked">${nextAttempt && 'Retry at '}${when(Date.parse(moment))}</div>`;
}

// The key keeps an open stack trace with its run when a later run is added above it.
const JobHistory = ({ entries }) => html`
  <${Table} rows=${entries} columns=${HISTORY_COLUMNS} empty="The job has not run yet."
    row=${(entry) => ({ key: `${entry.time} ${entry.event}` })} />`;

function EventBadge({ entry: { event, manual, attempt } }) {
  const details = [manual && 'manual', attempt > 1 && `attempt ${attempt}`].filter(Boolean).join(', ');
  return html`<span class="nowrap">${badge(...EVENTS[event])} <span class="quiet">${details}</span></span>`;
}

function Reason({ entry: { message, stackTrace } }) {
  return stackTrace
    ? html`<details><summary>${message}</summary><pre tabindex="0">${stackTrace}</pre></details>`
    : message;
}

function Buttons({ job }) {
  const button = (label, question) => html`<${ChangeButton} question=${() => question(job)}>${label}<//>`;
  return html`
    ${canBeCancelled(job) && button('Cancel…', cancelling)}
    ${button('Run now…', running)}
    ${job.paused ? button('Resume…', resuming) : button('Pause…', pausing)}`;
}

const jobChange = (verb, job, { title, consequences, report }) => ({
  title,
  facts: [
    ['Job', job.job],
    ['Schedule', job.schedule],
  ],
  consequences,
  shell: `baton jobs ${verb} ${word(job.job)}`,
  command: { name: `${verb}_job`, parameters: { path: job.job }, report },
});

const running = (job) =>
  jobChange('run', job, {
    title: 'Run this job now?',
    consequences:
      job.instances === 0
        ? 'No instance of the job is up. The first one that starts will run it.'
        : 'One instance runs the job once, as soon as no other run is in progress.',
    report: ({ accepted }) => (accepted ? '' : 'A run was already waiting.'),
  });

const pausing = (job) =>
  jobChange('pause', job, {
    title: 'Pause this job?',
    consequences:
      'No instance starts a scheduled run until the job is resumed, even after a restart. A run in progress continues.',
  });

const resuming = (job) =>
  jobChange('resume', job, {
    title: 'Resume this job?',
    consequences: 'The job continues at its next scheduled time. Runs that it missed while it was paused are skipped.',
  });

const cancelling = (job) =>
  jobChange('cancel', job, {
    title: 'Cancel the current run?',
    consequences: 'This interrupts the run, or drops its pending retry. Later runs are not affected.',
    report: ({ accepted }) => (accepted ? '' : 'The run had already ended.'),
  });
