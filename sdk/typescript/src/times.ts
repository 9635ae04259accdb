/** Converts a time to the value that is stored. */
export type TimeFormat = (time: Date) => string | number;

/** The form of all SDKs: UTC with nine fractional digits, so that the order of strings is the order of time. */
export const CURRENT = (time: Date): string => time.toISOString().replace("Z", "000000Z");

/** The form of this SDK in release 0.5. */
export const MILLISECONDS: TimeFormat = (time) => time.toISOString();

/** The form of the Java SDK in release 0.5. */
export const SECONDS: TimeFormat = (time) => time.getTime() / 1000;

const TIME = /^((?:[+-]\d\d)?\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d))(?:\[[^\]]+\])?$/;

/** A greater number counts milliseconds, as `Date.now()` does. This is the year 5138 in seconds, and 1973 in milliseconds. */
export const MAX_SECONDS = 1e11;

/** Reads a time in any stored form, down to milliseconds. Returns `undefined` for another value. */
export function timeOf(stored: unknown): Date | undefined {
  let ms = NaN;
  if (typeof stored === "string") {
    ms = Date.parse(TIME.exec(stored)?.[1] ?? "");
  } else if (typeof stored === "number") {
    const nearest = Math.round(stored * 1000);
    ms = Math.abs(stored) >= MAX_SECONDS ? stored : nearest - Number(nearest / 1000 > stored);
  }
  const time = new Date(ms);
  return Number.isNaN(time.getTime()) ? undefined : time;
}
