// Turns values into text.
export const SYSTEM_PARTITION = 2147483648;

const rounded = (value) => String(Number(value.toPrecision(3)));

export const count = (value) => Math.round(value).toLocaleString('en');
export const counted = (value, noun, plural = `${noun}s`) => `${count(value)} ${value === 1 ? noun : plural}`;
export const compact = (value) => value.toLocaleString('en', { notation: 'compact' });
export const partitionName = (number) => (number === SYSTEM_PARTITION ? 'system' : String(number));
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns the name of a stream or key with a mark for each space at its end. */
export const visibleName = (name) => name.replace(/\s+$/, (spaces) => '␣'.repeat(spaces.length));

/** Returns the local time as 2026-12-24 18:00:00, which is the format of this locale. */
export const time = (instant) => new Date(instant).toLocaleString('sv');

/** Returns the last instant of a local day, minute or second such as 2026-12-24 18:00, and any other text unchanged. */
export const endOfTime = (text) => localInstant(text, '23:59', ':59')?.replace('.000Z', '.999999Z') ?? text;

/** Returns the first instant of such a day, minute or second. */
export const startOfTime = (text) => localInstant(text, '00:00', ':00') ?? text;

function localInstant(text, defaultMinute, defaultSecond) {
  const [, day, minute = defaultMinute, second = defaultSecond] = text.trim().match(/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d)(:\d\d)?)?$/) ?? [];
  const instant = new Date(`${day}T${minute}${second}`);
  // Browsers take February 30 for a day in March.
  return day && time(instant).startsWith(day) ? instant.toISOString() : null;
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
