// Numbers of axes and legends, in the same words as the pages' own.

const thousands = ["", " k", " M", " G"];
const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB"];

function threeDigits(value) {
  if (value >= 99.95) return value.toFixed(0);
  return value >= 9.995 ? value.toFixed(1) : value.toFixed(2);
}

function short(value) {
  if (value < 10_000)
    return Number.isInteger(value) || value >= 100 ? Math.round(value).toLocaleString("en-US") : value.toFixed(1);
  let power = 0;
  for (; value >= 1000 && power < thousands.length - 1; power++) value /= 1000;
  return threeDigits(value) + thousands[power];
}

function bytes(value) {
  let power = 0;
  for (; value >= 1024 && power < byteUnits.length - 1; power++) value /= 1024;
  return power === 0 ? `${Math.round(value)} B` : `${threeDigits(value)} ${byteUnits[power]}`;
}

const formats = {
  count: short,
  rate: value => `${short(value)}/s`,
  bytes,
  byterate: value => `${bytes(value)}/s`,
  ms: value => `${value < 100 ? Number(value.toPrecision(2)) : short(value)} ms`,
};

export function format(value, unit) {
  return value === null || value === undefined ? "–" : (formats[unit] ?? short)(value);
}

/** The top of an axis for `value`, at which each of `lines` grid lines has a round label. Counts get no fractions. */
export function niceMax(value, unit, lines) {
  const isBytes = unit.startsWith("byte");
  if (value <= 0)
    return isBytes ? 1024 : lines;
  const base = isBytes ? 1024 : 10;
  const least = Math.max(value * 1.0001 / lines, unit === "ms" ? 0.01 : 1);
  const power = base ** Math.floor(Math.log(least) / Math.log(base));
  const steps = isBytes ? [1, 2, 4, 8, 16, 32, 64, 128, 256, 512] : [1, 2, 3, 5];
  return lines * power * (steps.find(step => step * power >= least) ?? base);
}
