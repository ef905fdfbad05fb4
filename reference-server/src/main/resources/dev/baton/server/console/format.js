/** Formats numbers, times and data for display. */

export const SECOND = 1000;
export const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
const INDENT_LEVELS_MAX = 40;

export const number = (value) => (value === null || value === undefined ? '–' : Number(value).toLocaleString('en'));

/** Returns a number with its noun, for example "1 lock" or "2 locks". */
export const counted = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;

export function millis(value) {
  if (value === null || value === undefined || value === 'NaN') {
    return '–';
  }
  return value < SECOND ? `${Math.round(value * 10) / 10} ms` : duration(value);
}

export function duration(value) {
  if (Number.isNaN(value)) {
    return 'unknown';
  }
  if (value < MINUTE) {
    return `${(value / SECOND).toFixed(value < 10 * SECOND ? 1 : 0)} s`;
  }
  if (value < 5 * MINUTE) {
    return `${Math.floor(value / MINUTE)} min ${Math.floor((value % MINUTE) / SECOND)} s`;
  }
  if (value < HOUR) {
    return `${Math.floor(value / MINUTE)} min`;
  }
  return value < 2 * DAY ? `${Math.floor(value / HOUR)} h` : `${Math.floor(value / DAY)} days`;
}

/** Returns a duration in words that can follow "the last", for example "19 minutes" or "minute". */
export function span(value) {
  const [length, unit] = value < MINUTE ? [SECOND, 'second'] : value < 2 * HOUR ? [MINUTE, 'minute'] : [HOUR, 'hour'];
  return counted(Math.max(1, Math.round(value / length)), unit).replace(/^1 /, '');
}

/** Returns whether a timestamp is neither negative nor beyond the range of `Date`. Clients can store any value. */
export const isTime = (value) => new Date(value).getTime() >= 0;

export const ago = (time, now = Date.now()) => `${duration(Math.max(0, now - time))} ago`;

export const time = (value) => new Date(value).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'long' });

/** Returns a local clock time, preceded by the date unless that is today. */
export function clock(value) {
  const [date, today] = [new Date(value), new Date()];
  const year = date.getFullYear() === today.getFullYear() ? undefined : 'numeric';
  const day =
    date.toDateString() === today.toDateString()
      ? ''
      : `${date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', year })} `;
  return day + date.toLocaleTimeString('en-GB');
}

export function bytes(value) {
  if (value === null || value === undefined) {
    return '–';
  }
  let size = value;
  let unit = 0;
  while (size >= 1024 && unit < 4) {
    size /= 1024;
    unit++;
  }
  return `${size >= 10 || unit === 0 ? Math.round(size) : size.toFixed(1)} ${['B', 'kB', 'MB', 'GB', 'TB'][unit]}`;
}

/**
 * Quotes a string as one shell word. Clients choose znode names, and operators paste our commands into a shell. Each
 * quote is escaped outside the quotes, and so is each backslash that fish would interpret inside them.
 */
export const word = (value) =>
  /^[\w%+,./:=@-]+$/.test(value) ? value : `'${String(value).replace(/'|\\(?=['\\]|$)/g, "'\\$&'")}'`;

/** Decodes a Base64 string into bytes, or returns null. */
export function decoded(base64) {
  return base64 === null || base64 === undefined ? null : Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
}

/** Returns the bytes as text, or null if they are not valid UTF-8. */
export function text(data) {
  try {
    const found = new TextDecoder('utf-8', { fatal: true }).decode(data);
    return /[\u0000-\u0008\u000e-\u001f]/.test(found) ? null : found;
  } catch {
    return null;
  }
}

/** Returns a one-line value without the line breaks that follow it. Any other text is returned as it is. */
export const withoutTrailingBreak = (value) => /^([^\r\n]+)[\r\n]+$/.exec(value)?.[1] ?? value;

export const hasTrailingBreak = (value) => withoutTrailingBreak(value) !== value;

/** Makes the line breaks after a one-line value visible. */
export const withVisibleBreak = (value) => (hasTrailingBreak(value) ? value.replace(/\r\n?|\n/g, '↵') : value);

/** Returns a hex dump: offset, bytes and printable characters. */
export function hex(data, rowsMax = 256) {
  const rows = [];
  for (let at = 0; at < data.length && rows.length < rowsMax; at += 16) {
    const row = [...data.subarray(at, at + 16)];
    const numbers = row
      .map((b) => b.toString(16).padStart(2, '0'))
      .join(' ')
      .padEnd(47);
    const letters = row.map((b) => (b >= 32 && b < 127 ? String.fromCharCode(b) : '·')).join('');
    rows.push(`${at.toString(16).padStart(6, '0')}  ${numbers}  ${letters}`);
  }
  const left = data.length - rows.length * 16;
  return rows.join('\n') + (left > 0 ? `\n… ${number(left)} more bytes` : '');
}

/** Indents valid JSON. Parsing and serializing it would round 64-bit numbers, reorder keys and drop duplicates. */
function indented(json) {
  let depth = 0;
  // The limit keeps the output of absurdly nested data from growing quadratically.
  const newLine = (change) => `\n${'  '.repeat(Math.min(INDENT_LEVELS_MAX, (depth += change)))}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[{[]\s*[}\]]|[{}[\],:]|\s+/g, (token) => {
    switch (token) {
      case '{':
      case '[':
        return token + newLine(1);
      case '}':
      case ']':
        return newLine(-1) + token;
      case ',':
        return token + newLine(0);
      case ':':
        return ': ';
      default:
        return token.startsWith('"') ? token : token.replace(/\s/g, '');
    }
  });
}

/** Returns the formats in which this data can be displayed, best first. */
export function formsOf(data) {
  const found = text(data);
  const forms = {};
  if (found !== null) {
    try {
      const json = JSON.parse(found);
      if (typeof json === 'object') {
        forms.JSON = () => indented(found);
      }
    } catch {
      // It is text, but not JSON.
    }
    forms.Text = () => withVisibleBreak(found);
  }
  forms.Hex = () => hex(data);
  return forms;
}

/** Returns data in its best format, or an empty string if there is none. */
export const readable = (data) => (data?.length ? Object.values(formsOf(data))[0]() : '');

export const childPath = (parent, name) => (parent === '/' ? `/${name}` : `${parent}/${name}`);

export const parentPath = (path) => path.slice(0, path.lastIndexOf('/')) || '/';
