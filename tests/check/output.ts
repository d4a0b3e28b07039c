/** What the check prints, and the clock for its durations. */
import { clockFrom, type Millis, nanosToMillis, newOrigin } from '../../src/model/time.ts';

const clock = clockFrom(newOrigin());

/** Since the check started. */
export const elapsed = (): Millis => nanosToMillis(clock.now());

/** `12:05`: minutes and seconds. */
export const minutes = (length: Millis): string => {
  const seconds = Math.round(length / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
};

export const say = (line: string): void => void process.stdout.write(`${line}\n`);
export const sayTime = (took: Millis, what: string): void =>
  say(`${minutes(took).padStart(7)}  ${what}`);
