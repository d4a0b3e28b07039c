import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readlinkSync } from 'node:fs';
import { expect, it } from 'vitest';
import { until } from '../../model/deadline.ts';
import { millisToNanos } from '../../model/time.ts';
import { descendantsOf, hasProcessorTime, ProgramMeter } from './processor-time.ts';

it.runIf(hasProcessorTime())(
  'measures every process of a program, and sees when all are stopped',
  async () => {
    const program = spawn('sh', ['-c', 'while :; do :; done & echo begun; wait'], {
      detached: true,
    });
    const group = -Number(program.pid);
    using meter = new ProgramMeter();
    try {
      await once(program.stdout, 'data');
      const own = (): number[] => [Number(program.pid), ...descendantsOf(Number(program.pid))];
      const ran = (): number =>
        [...meter.measure(own()).threads.values()].reduce((sum, time) => sum + time.ran, 0);
      expect(descendantsOf(process.pid)).toEqual(expect.arrayContaining(own()));
      expect(own()).toHaveLength(2);
      expect(meter.measure(own()).stopped).toBe(false);
      await until(
        20_000,
        'its loop running',
        async () => ran() > millisToNanos(20) || undefined,
        new AbortController().signal,
        5,
      );
      process.kill(group, 'SIGSTOP');
      await until(
        20_000,
        'both being stopped',
        async () => meter.measure(own()).stopped || undefined,
        new AbortController().signal,
        5,
      );
      const before = ran();
      expect(ran()).toBe(before);
    } finally {
      process.kill(group, 'SIGKILL');
    }
  },
);

/** How many files of that process this one has open. */
const openFilesOf = (pid: number): number =>
  readdirSync('/proc/self/fd').filter((descriptor) => {
    try {
      return readlinkSync(`/proc/self/fd/${descriptor}`).startsWith(`/proc/${pid}/`);
    } catch {
      return false; // the descriptor of the listing itself
    }
  }).length;

it.runIf(hasProcessorTime())('keeps files open only while it measures their process', async () => {
  const program = spawn('cat');
  const pid = Number(program.pid);
  {
    using meter = new ProgramMeter();
    for (let look = 0; look < 3; look += 1) {
      expect([...meter.measure([pid]).threads.keys()]).toEqual([pid]);
    }
    expect(openFilesOf(pid)).toBe(2);
    program.kill();
    await once(program, 'close');
    expect(meter.measure([pid])).toEqual({ threads: new Map(), stopped: false });
  }
  expect(openFilesOf(pid)).toBe(0);
});
