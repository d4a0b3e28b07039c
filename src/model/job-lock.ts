/**
 * Works out how a program names the lock's key after its job. Such a program reports that a worker
 * (its `writer`, such as `c1/job-7`) has entered a `key` (such as `orders`), but the key on the
 * server may be `bull:orders:7:lock`. `namingsIn` looks for the job's name in the server's keys,
 * and returns the prefix and suffix around it.
 */

/** A rule for the server's key: `prefix`, the job's name, and `suffix`. */
export interface JobLock {
  /**
   * Where the name comes from: the reported key, or the part of the worker's name after the slash.
   */
  readonly namedBy: 'key' | 'job';
  /** Only the last word of that name stands in the server's key, as the 7 of `job-7`. */
  readonly lastWord?: true;
  readonly prefix: string;
  readonly suffix: string;
}

/** The report that a job has entered or left the critical section. */
export interface JobLine {
  readonly writer: string;
  readonly key: string;
}

type Naming = Pick<JobLock, 'namedBy' | 'lastWord'>;

const NAMINGS: readonly Naming[] = [
  { namedBy: 'key' },
  { namedBy: 'job' },
  { namedBy: 'key', lastWord: true },
  { namedBy: 'job', lastWord: true },
];

const WORD = /[\p{L}\p{N}]+/gu;

const nameOfJob = ({ namedBy, lastWord }: Naming, { writer, key }: JobLine): string => {
  const name = namedBy === 'key' ? key : writer.slice(writer.indexOf('/') + 1);
  return lastWord ? (name.match(WORD)?.at(-1) ?? name) : name;
};

/** The names that a job may have by its worker's name: `job-7` and `7` for `c1/job-7`. */
export const namesOfJob = (job: JobLine): string[] =>
  NAMINGS.filter(({ namedBy }) => namedBy === 'job').map((naming) => nameOfJob(naming, job));

/** Every way in which one of these keys is named after the job, the likeliest first. */
export const namingsIn = (keys: readonly string[], job: JobLine): JobLock[] =>
  NAMINGS.flatMap((naming) => {
    const name = nameOfJob(naming, job);
    return keys.flatMap((key) => {
      const at = key.lastIndexOf(name);
      const prefix = key.slice(0, at);
      const suffix = key.slice(at + name.length);
      const isWholeWord = !/[\p{L}\p{N}]$/u.test(prefix) && !/^[\p{L}\p{N}]/u.test(suffix);
      return name !== '' && at >= 0 && isWholeWord ? [{ ...naming, prefix, suffix }] : [];
    });
  });
