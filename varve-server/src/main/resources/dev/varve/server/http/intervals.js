// Reads the length of an interval in any IntervalStyle, with months of 30 days as in SQL's comparisons.
const DAY = 86400;
const [YEAR, MONTH] = [360 * DAY, 30 * DAY];
const WORDS = { year: YEAR, mon: MONTH, day: DAY, hour: 3600, min: 60, sec: 1 };
const ISO_UNITS = [{ Y: YEAR, M: MONTH, D: DAY }, { H: 3600, M: 60, S: 1 }];

/** A sign, and then a time of day, years and months, or a number with any unit. */
const PART = /([+-]?)(?:(\d+):(\d+):([\d.]+)|(\d+)-(\d+)|([\d.]+)(?: (year|mon|day|hour|min|sec))?)/g;

const sum = (values) => values.reduce((a, b) => a + b, 0);

/** Returns the seconds. */
export function parseInterval(text) {
  if (text.startsWith("P")) {
    return sum(text.split("T").flatMap((half, i) => [...half.matchAll(/(-?[\d.]+)(\D)/g)].map(([, amount, unit]) => amount * ISO_UNITS[i][unit])));
  }
  // The SQL standard writes one sign for all parts, unless they differ.
  const isNegated = text.endsWith("ago") || /^-\d+ [\d:.]+$/.test(text);
  const total = sum([...text.replace(isNegated ? /^-/ : "", "").matchAll(PART)].map(([, sign, hours, minutes, seconds, years, months, amount, unit]) =>
    Number(`${sign}1`) * (hours ? hours * 3600 + minutes * 60 + Number(seconds) : years ? years * YEAR + months * MONTH : amount * (WORDS[unit] ?? DAY))));
  return isNegated ? -total : total;
}
