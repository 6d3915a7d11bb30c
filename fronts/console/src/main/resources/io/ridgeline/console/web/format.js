// Turns values into text.
export const SYSTEM_PARTITION = 2147483648;

const rounded = (value) => String(Number(value.toPrecision(3)));

export const count = (value) => Math.round(value).toLocaleString('en');
export const counted = (value, noun, plural = `${noun}s`) => `${count(value)} ${value === 1 ? noun : plural}`;
export const compact = (value) => value.toLocaleString('en', { notation: 'compact' });
export const partitionName = (number) => (number === SYSTEM_PARTITION ? 'system' : String(number));
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns a name with a mark for each space at its ends. */
export const visibleName = (name) => name.replace(/^\s+|(?<!\s)\s+$/g, (spaces) => '␣'.repeat(spaces.length));

/** The zone of all times on the page. */
export const ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Returns the local time as 2026-12-24 18:00:00, which is the format of this locale. */
export const time = (instant) => new Date(instant).toLocaleString('sv');

/** Returns the local time of an instant from a node, with its fraction of a second. */
export const exactTime = (instant) => time(instant) + (instant.match(/\.\d+/)?.[0] ?? '');

/** Returns a node's text with local times. They stand alone, or after "at". */
export const withLocalTimes = (text) => text.replace(/(?<=^| at )\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z(?![\w-])/g, (instant) => time(instant));

/**
 * Returns the last instant of a day, minute or second such as 2026-12-24 18:00, and any other text unchanged.
 * The zone is empty for that of the page, or Z for UTC.
 */
export const endOfTime = (text, zone = '') => instantOf(text, '23:59', ':59', zone)?.replace('.000Z', '.999999Z') ?? text;

/** Returns the first instant of such a day, minute or second. */
export const startOfTime = (text, zone = '') => instantOf(text, '00:00', ':00', zone) ?? text;

function instantOf(text, defaultMinute, defaultSecond, zone) {
  const [, day, minute = defaultMinute, second = defaultSecond] = text.trim().match(/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d)(:\d\d)?)?$/) ?? [];
  const instant = new Date(`${day}T${minute}${second}${zone}`);
  // Browsers take February 30 for a day in March.
  return day && (zone ? instant.toJSON() : time(instant))?.startsWith(day) ? instant.toISOString() : null;
}

export function duration(seconds) {
  if (!seconds) return '–';
  if (seconds < 0.001) return `${Math.round(seconds * 1e6)} µs`;
  if (seconds < 1) return `${rounded(seconds * 1000)} ms`;
  if (seconds < 120) return `${rounded(seconds)} s`;
  if (seconds < 7200) return `${count(seconds / 60)} min`;
  return seconds < 172_800 ? `${count(seconds / 3600)} h` : `${count(seconds / 86_400)} days`;
}

export function bytes(value) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(value, 1)) / 10));
  return `${rounded(value / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}
