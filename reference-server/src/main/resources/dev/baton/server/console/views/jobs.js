/** Shows the scheduled jobs with their histories, and runs, pauses, resumes and cancels them. */

import { Page, badge, matching, noneOf, opener, readBelow } from '../applications.js';
import { Table, breakable, html, when } from '../components.js';
import { counted, duration, millis, number, word } from '../format.js';
import { confirmChange } from '../identity.js';

const OUTCOMES = {
  RUNNING: ['Running', 'active'],
  DONE: ['Succeeded', 'good'],
  FAILED: ['Failed', 'error'],
  ABANDONED: ['Abandoned', 'error'],
  MISSED: ['Missed', 'warning'],
};

/** A job that is due needs a moment to start. */
const OVERDUE_SECONDS_MIN = 60;
const filter = { text: '' };

export const load = async (parameters) => ({ answer: await readBelow('jobs', parameters) });

const isFailing = (job) => OUTCOMES[job.lastOutcome]?.[1] === 'error';
const canBeCanceled = (job) => job.runningOn !== null || job.nextAttempt !== null;

export function View(page) {
  const { answer, parameters, reload } = page;
  // The order does not depend on the outcomes, so that a row stays under the operator's pointer.
  const jobs = answer.jobs ?? [];
  const summary = `${counted(jobs.length, 'job')}: ${number(jobs.filter(isFailing).length)} failed last time, ${number(jobs.filter((job) => job.paused).length)} paused.`;
  const button = (label, action, job) => html`<button type="button" onClick=${() => action(job, reload)}>${label}</button>`;
  return html`
    <${Page} ...${page} title="Jobs" summary=${summary} filter=${filter}>
      <${Table} rows=${matching(jobs, filter, (job) => `${job.job} ${job.state} ${job.lastOutcome} ${job.lastError ?? ''}`)} empty=${noneOf('jobs', jobs, answer)}
        row=${(job) => ({ key: job.job, class: job.history ? 'chosen' : null })} below=${(job) => job.history && history(job)}
        columns=${[
          { title: 'Job', cell: (job) => name(job.job, parameters), sort: (job) => job.job },
          { title: 'Schedule', cell: (job) => job.schedule },
          { title: 'State', cell: state, sort: (job) => job.state },
          { title: 'Last run', wide: true, cell: lastRun, sort: (job) => !isFailing(job) },
          { title: 'Next run', cell: nextRun, sort: (job) => job.nextAttempt ?? job.nextRun },
          { title: '', number: true, cell: (job) => [
            canBeCanceled(job) && button('Cancel…', cancel, job),
            button('Run now…', run, job),
            job.paused ? button('Resume…', resume, job) : button('Pause…', pause, job)] },
        ]} />
    <//>`;
}

function name(path, parameters) {
  const slash = path.lastIndexOf('/');
  return html`<div class="indented hanging">${opener(path, parameters, path.slice(slash + 1))}</div><div class="quiet indented">${breakable(path.slice(0, slash))}</div>`;
}

function state(job) {
  const badges = [
    job.runningOn !== null && badge('Running', 'active'),
    job.runRequested && badge('Requested', 'active'),
    job.paused && badge('Paused', 'warning'),
    job.overdueSeconds >= OVERDUE_SECONDS_MIN && badge(`Overdue by ${duration(job.overdueSeconds * 1000)}`, 'warning'),
  ].filter(Boolean);
  return html`
    <div>${badges.length > 0 ? badges : badge('Idle')}</div>
    <div class="nowrap ${job.instances === 0 ? 'error' : 'quiet'}">${job.instances === 0 ? 'No instance is up' : counted(job.instances, 'instance')}</div>`;
}

const lastRun = (job) => (job.lastOutcome === null ? html`<span class="quiet">Never</span>` : html`
  ${badge(...OUTCOMES[job.lastOutcome])} ${when(Date.parse(job.lastStart))}
  ${job.lastError && html`<div class="excerpt">${job.lastError}</div>`}`);

function nextRun({ nextAttempt, nextRun: next }) {
  const moment = nextAttempt ?? next;
  return moment === null ? '–' : html`<div class="stacked">${nextAttempt && 'Retry at '}${when(Date.parse(moment))}</div>`;
}

function history(job) {
  const took = (one) => (one.outcome === 'RUNNING' ? Date.now() : Date.parse(one.ended)) - Date.parse(one.started);
  const details = (one) => [one.manual && 'manual', one.attempt > 1 && `attempt ${one.attempt}`].filter(Boolean).join(', ');
  return html`<${Table} rows=${job.history} empty="The job has not run yet." columns=${[
    { title: 'Started', cell: (one) => when(Date.parse(one.started)) },
    { title: 'Outcome', cell: (one) => html`<span class="nowrap">${badge(...OUTCOMES[one.outcome])} <span class="quiet">${details(one)}</span></span>` },
    { title: 'Duration', number: true, cell: (one) => (one.outcome === 'MISSED' ? '–' : millis(Math.max(0, took(one)))) },
    { title: 'Instance', cell: (one) => one.instance },
    { title: 'Reason', wide: true, cell: (one) => one.message },
  ]} />`;
}

function confirm(verb, job, done, { title, consequences, report }) {
  confirmChange({
    title,
    facts: [['Job', job.job], ['Schedule', job.schedule]],
    consequences,
    shell: `baton jobs ${verb} ${word(job.job)}`,
    command: { name: `${verb}_job`, parameters: { path: job.job }, report },
    done,
  });
}

const run = (job, done) => confirm('run', job, done, {
  title: 'Run this job now?',
  consequences: job.instances === 0 ? 'No instance of the job is up. The first one that starts will run it.'
    : 'One instance runs the job once, as soon as no other run is in progress.',
  report: ({ accepted }) => (accepted ? '' : 'A run was already waiting.'),
});

const pause = (job, done) => confirm('pause', job, done, {
  title: 'Pause this job?',
  consequences: 'No instance starts a scheduled run until the job is resumed, even after a restart. A run in progress continues.',
});

const resume = (job, done) => confirm('resume', job, done, {
  title: 'Resume this job?',
  consequences: 'The job continues at its next scheduled time. Runs that it missed while it was paused are skipped.',
});

const cancel = (job, done) => confirm('cancel', job, done, {
  title: 'Cancel the current run?',
  consequences: 'This interrupts the run, or drops its pending retry. Later runs are not affected.',
  report: ({ accepted }) => (accepted ? '' : 'The run had already ended.'),
});
