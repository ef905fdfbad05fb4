/**
 * Presents the health of the ensemble. The server judges it, with the same code as `baton status` and the metrics, so
 * the console draws no conclusions of its own. This file has no access to the page, so tests can run it alone.
 */

const NO_VERDICT = {
  level: 'unknown',
  sentence: 'The health of the ensemble is unknown.',
  detail: 'The server did not report it.',
};

/**
 * Returns what an operator should know, the most important finding first. There is always at least one.
 * @param health the response to the `health` command, or null if there is none
 * @returns {{severity: 'good'|'warning'|'error', level: string, sentence: string, detail: string}[]} `level` is the
 *   same as `severity`, except that it distinguishes 'unknown' from 'warning'
 */
export function findings({ health }) {
  return (health?.findings ?? [NO_VERDICT]).map((finding) => ({
    ...finding,
    severity: finding.level === 'unknown' ? 'warning' : finding.level,
  }));
}
