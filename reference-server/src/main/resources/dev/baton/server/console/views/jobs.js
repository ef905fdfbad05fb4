/** Shows the scheduled jobs with their histories, and runs, pauses, resumes and cancels them. */

import { ErrorText, Page, badge, filterChanges, noneOf, readBelow, textOf } from '../applications.js';
import { Opener, Table, breakable, html, matching, when } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { counted, duration, millis, number, word } from '../format.js';
import { usePage } from '../pages.js';
import { Process, readInstances } from '../processes.js';

const OUTCOMES = {
  RUNNING: ['Running', 'active'],
  DONE: ['Succeeded', 'good'],
  FAILED: ['Failed', 'error'],
  CANCELLED: ['Cancelled'],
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

const historyColumns = (instances) => [
  { title: 'Time', cell: (entry) => when(Date.parse(entry.time)) },
  { title: 'Event', cell: (entry) => html`<${EventBadge} entry=${entry} />` },
  { title: 'Duration', number: true, cell: (entry) => (hasDuration(entry) ? millis(durationOf(entry)) : '–') },
  { title: 'Instance', cell: (entry) => html`<${Process} name=${entry.instance} instances=${instances} />` },
  { title: 'Reason', wide: true, cell: (entry) => html`<${ErrorText} ...${entry} />` },
];

export const initialState = () => ({ filter: '' });

export async function load({ api, ensemble, parameters, state }) {
  const answer = await readBelow(api, 'jobs', parameters);
  const instances = parameters.path ? await readInstances(api, ensemble) : [];
  return { answer, instances, changes: filterChanges(state, parameters.root) };
}

const lastOutcomeOf = (job) => (job.lastCancelled ? OUTCOMES.CANCELLED : OUTCOMES[job.lastOutcome]);
const isFailing = (job) => lastOutcomeOf(job)?.[1] === 'error';
const instancesOf = (job) => (job.instances === 0 ? 'No instance is up' : counted(job.instances, 'instance'));

/** Nobody knows when an abandoned run has ended: its end is the time at which an instance noticed. */
const hasDuration = ({ event }) => event in OUTCOMES && event !== 'MISSED' && event !== 'ABANDONED';

function searchText(job) {
  const states = statesOf(job).map(([label]) => label);
  return textOf(job.job, job.schedule, states, instancesOf(job), lastOutcomeOf(job)?.[0] ?? 'Never', job.lastError);
}

function durationOf({ time, ended }) {
  return Math.max(0, (ended === null ? Date.now() : Date.parse(ended)) - Date.parse(time));
}

export function View({ answer, instances }) {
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
        below=${(job) => job.history && html`<${JobHistory} entries=${job.history} instances=${instances} />`} />
    <//>`;
}

function Name({ path }) {
  const slash = path.lastIndexOf('/');
  return html`
    <div class="indented hanging"><${Opener} path=${path} label=${path.slice(slash + 1)} /></div>
    <div class="quiet indented">${breakable(path.slice(0, slash))}</div>`;
}

function statesOf(job) {
  const states = [
    job.runningOn !== null && ['Running', 'active'],
    job.runRequested && ['Requested', 'active'],
    job.paused && ['Paused', 'warning'],
    job.overdueSeconds >= OVERDUE_SECONDS_MIN && [`Overdue by ${duration(job.overdueSeconds * 1000)}`, 'warning'],
  ].filter(Boolean);
  return states.length > 0 ? states : [['Idle']];
}

const State = ({ job }) => html`
  <div>${statesOf(job).map((state) => badge(...state))}</div>
  <div class="nowrap ${job.instances === 0 ? 'error' : 'quiet'}">${instancesOf(job)}</div>`;

function LastRun({ job }) {
  if (job.lastOutcome === null) {
    return html`<span class="quiet">Never</span>`;
  }
  return html`
    ${badge(...lastOutcomeOf(job))} ${when(Date.parse(job.lastStart))}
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
const JobHistory = ({ entries, instances }) => html`
  <${Table} rows=${entries} columns=${historyColumns(instances)} empty="The job has not run yet."
    row=${(entry) => ({ key: `${entry.time} ${entry.event}` })} />`;

function EventBadge({ entry: { event, cancelled, manual, attempt } }) {
  const details = [manual && 'manual', attempt > 1 && `attempt ${attempt}`].filter(Boolean).join(', ');
  const outcome = cancelled ? OUTCOMES.CANCELLED : EVENTS[event];
  return html`<span class="nowrap">${badge(...outcome)} <span class="quiet">${details}</span></span>`;
}

function Buttons({ job }) {
  const { ensemble } = usePage();
  const button = (label, change) =>
    html`<${ChangeButton} question=${() => questionOf(ensemble, job, change(job))}>${label}<//>`;
  return html`
    ${job.unfinishedRun !== null && button('Cancel…', cancelling)}
    ${button('Run now…', running)}
    ${job.paused ? button('Resume…', resuming) : button('Pause…', pausing)}`;
}

/** @param change.run the only run that the change may affect */
const questionOf = (ensemble, job, { verb, title, facts = [], consequences, run, report }) => ({
  title,
  facts: [['Job', job.job], ['Schedule', job.schedule], ...facts],
  consequences,
  shell: ensemble.shell(`jobs ${verb} ${word(job.job)}${run ? ` --run ${word(run)}` : ''}`),
  command: { name: `${verb}_job`, parameters: { path: job.job, ...(run && { run }) }, report },
});

const running = (job) => ({
  verb: 'run',
  title: 'Run this job now?',
  consequences:
    job.instances === 0
      ? 'No instance of the job is up. The first one that starts will run it.'
      : 'One instance runs the job once, as soon as no other run is in progress.',
  report: ({ accepted }) => (accepted ? '' : 'A run was already waiting.'),
});

const pausing = () => ({
  verb: 'pause',
  title: 'Pause this job?',
  consequences:
    'No instance starts a scheduled run until the job is resumed, even after a restart. A run in progress continues.',
});

const resuming = () => ({
  verb: 'resume',
  title: 'Resume this job?',
  consequences: 'The job continues at its next scheduled time. Runs that it missed while it was paused are skipped.',
});

const cancelling = (job) => ({
  verb: 'cancel',
  title: 'Cancel the current run?',
  facts: [['Started', when(Date.parse(job.unfinishedStart))]],
  run: job.unfinishedRun,
  consequences:
    job.runningOn === null
      ? 'The run is not retried. Later runs are not affected.'
      : 'This interrupts the run, which is not retried. Later runs are not affected.',
  report: ({ accepted }) => (accepted ? '' : 'The run had already ended, or been cancelled.'),
});
